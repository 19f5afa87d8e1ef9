using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>The web UI uses the rest of the silo, and the rest works without it.</summary>
public sealed partial class WebUiBoundaryTests
{
    private static readonly string[] HostSetup = ["Http/MesosEndpoints.cs", "Program.cs"];

    private static readonly string Silo = Path.Combine(Repository.Root, "Silo");

    private static IEnumerable<string> Sources =>
        Directory.EnumerateFiles(Silo, "*.cs", SearchOption.AllDirectories).Select(file => Path.GetRelativePath(Silo, file));

    [Fact]
    public void Only_the_setup_of_the_host_refers_to_the_web_UI()
    {
        var referring = Sources.Where(file => !IsInWebUi(file) && WebNamespace().IsMatch(Read(file)));

        Assert.Equal(HostSetup, referring.Order(StringComparer.Ordinal));
    }

    // A type in another namespace could be used unnoticed.
    [Fact]
    public void The_web_UI_declares_its_types_in_its_own_namespaces() =>
        Assert.All(Sources.Where(IsInWebUi), file => Assert.Matches(WebNamespace(), Declaration().Match(Read(file)).Value));

    private static bool IsInWebUi(string file) => file.StartsWith("Web/", StringComparison.Ordinal);

    private static string Read(string file) => File.ReadAllText(Path.Combine(Silo, file));

    /// <summary>A full name, or one that is relative to the silo's namespace.</summary>
    [GeneratedRegex(@"\b(Silo\.Web|MesosOrleans\.Pages)\b|(?<![\w.])(Web|Pages)\.[A-Z]")]
    private static partial Regex WebNamespace();

    [GeneratedRegex("^namespace .*;", RegexOptions.Multiline)]
    private static partial Regex Declaration();
}
