using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The silo, agent and command line of the released commits.</summary>
internal static class ReleasedPrograms
{
    /// <summary>Release 0.1.0.</summary>
    public const string Format1 = "49c517d";

    /// <summary>Release 0.1.1, which prints 0.1.0 as its version.</summary>
    public const string Format2 = "bb894e16";

    /// <summary>Release 0.2.0.</summary>
    public const string Format3 = "78d60893";

    private const int HistoryIsMissing = 77;

    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(15);

    /// <summary>Returns the folder of a commit's programs. Skips the test if the checkout has no history to build them from.</summary>
    public static async Task<string> Build(string commit)
    {
        var folder = Path.Combine(Repository.Root, "artifacts/released", commit);
        await using var build = TestProgram.StartCommand(
            [Path.Combine(Repository.Root, "tests/EndToEnd/Deployment/build-released-programs.sh"), commit, folder]);
        var code = await build.Exit(BuildLimit);
        Assert.SkipWhen(code == HistoryIsMissing, build.Errors);
        Assert.True(code == 0, build.Output);
        return folder;
    }
}
