using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>What a reviewer would say each time, said once.</summary>
public sealed partial class TidyTests
{
    private static IEnumerable<string> Sources => Directory
        .EnumerateFiles(Repository.Root, "*.cs", SearchOption.AllDirectories)
        .Where(file => !Outputs().IsMatch(Path.GetRelativePath(Repository.Root, file)));

    [Fact]
    public void No_test_sleeps_or_is_skipped() =>
        Nothing(Sources
            .Where(file => Name(file).StartsWith("tests/", StringComparison.Ordinal) && Path.GetFileName(file) != "TidyTests.cs")
            .Where(file => SleepOrSkip().IsMatch(File.ReadAllText(file)))
            .Select(Name));

    [Fact]
    public void Nothing_is_left_to_do_in_a_comment() =>
        Nothing(Sources.Where(file => Path.GetFileName(file) != "TidyTests.cs" && Unfinished().IsMatch(File.ReadAllText(file))).Select(Name));

    [Theory, InlineData("run"), InlineData("test"), InlineData("mesos"), InlineData(".ci/run")]
    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    public void A_script_is_executable(string script) =>
        Assert.True(File.GetUnixFileMode(Path.Combine(Repository.Root, script)).HasFlag(UnixFileMode.UserExecute));

    private static void Nothing(IEnumerable<string> offences) => Assert.Equal([], offences.ToArray());

    private static string Name(string file) => Path.GetRelativePath(Repository.Root, file);

    [GeneratedRegex(@"(^|/)(artifacts|obj|bin|\.git)/")]
    private static partial Regex Outputs();

    [GeneratedRegex(@"Thread\.Sleep|Skip\s*=\s*""")]
    private static partial Regex SleepOrSkip();

    [GeneratedRegex(@"TODO|FIXME|HACK|NotImplementedException")]
    private static partial Regex Unfinished();
}
