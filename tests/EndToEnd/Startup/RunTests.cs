using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Startup;

/// <summary>The first command of the README.</summary>
public sealed class RunTests
{
    /// <summary>The product is built from nothing.</summary>
    private static readonly TimeSpan BuildLimit = TimeSpan.FromMinutes(30);

    [Fact, Trait("Promise", "./run")]
    public Task Run_counts_the_words_of_a_built_checkout_and_updates_a_service() =>
        RunInCopy("""mkdir "$2/artifacts"; ln -s "$1/artifacts/bin" "$2/artifacts/bin"; touch "$2/artifacts/.built-core" """);

    [Fact, Trait("Category", "Long")]
    public Task Run_builds_a_fresh_checkout_and_counts_its_words_on_a_cluster() => RunInCopy("");

    private static async Task RunInCopy(string preparation)
    {
        using var folder = new TemporaryFolder();
        await using var run = TestShell.Start(
            $"""
            set -euo pipefail
            cd "$1" && tar --exclude=./artifacts --exclude=./.git --exclude=obj --exclude=./bin -cf - . | tar -C "$2" -xf -
            {preparation}
            "$2/run" --once
            """,
            Repository.Root, folder.Path);

        Assert.True(await run.Exit(BuildLimit) == 0, run.Output);
        Assert.Matches("(?m)^ +[0-9]{4,}  the$", run.Printed);
        Assert.Matches(@"The service answers at http://127.0.0.1:\d+/(\n  Hello again from hello\S+){3}", run.Printed);
        await Eventually.Holds("nothing that it has started is left", () => TaskProcesses.With(folder.Path).Count == 0);
    }
}
