using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>What the lists of <c>deploy/ahead/generics.sh</c> spare the programs, as <c>./test</c> has compiled them.</summary>
public sealed class GenericsAheadTests
{
    private const string StartAndEnd =
        """
        set -euo pipefail
        export MESOS_RECORD_GENERICS="$1" DOTNET_STARTUP_HOOKS="$2/Generics/release/MesosOrleans.Generics.dll"
        coproc dotnet "$2/Silo/release/MesosOrleans.Silo.dll" --port=0 --work_dir="$1/work"
        silo="$COPROC_PID"
        while read -r line <&"${COPROC[0]}" && [[ "$line" != "silo ready"* ]]; do :; done
        kill -TERM "$silo"
        wait "$silo"
        """;

    /// <summary>Without its list it is over 4,000.</summary>
    private const int CompiledMax = 2_500;

    [Fact]
    public async Task A_silo_has_most_of_the_generic_code_that_it_starts_with()
    {
        using var folder = new TemporaryFolder();
        await using var shell = TestShell.Start(StartAndEnd, folder.Path, Path.Combine(Repository.Root, "artifacts/bin"));
        Assert.True(await shell.Exit() == 0, shell.Output);

        var compiled = File.ReadLines(Assert.Single(Directory.GetFiles(folder.Path, "*.txt"))).Distinct().Count();

        Assert.True(compiled is > 0 and < CompiledMax, $"a silo compiled {compiled} generic methods: unless the build said that it has no code ahead of time, run deploy/ahead/generics.sh, and commit its lists");
    }
}
