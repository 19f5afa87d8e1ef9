using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>What the lists of <c>deploy/ahead/generics.sh</c> spare the programs, as <c>./test --long</c> has compiled them.</summary>
[Trait("Category", "Long")]
public sealed class GenericsAheadTests
{
    private const string StartAndEnd =
        """
        set -euo pipefail
        export MESOS_RECORD_GENERICS="$1" DOTNET_STARTUP_HOOKS="$2/Generics/release/MesosOrleans.Generics.dll"
        coproc dotnet "$2/Cli/release/MesosOrleans.Cli.dll" local --agents=1 --port=0 --work_dir="$1/work"
        cluster="$COPROC_PID"
        while read -r line <&"${COPROC[0]}" && [[ "$line" != "ready: "* ]]; do :; done
        kill -TERM "$cluster"
        wait "$cluster"
        """;

    /// <summary>Without its list it is over 4,000.</summary>
    private const int CompiledMax = 2_500;

    /// <summary>With all lists in the silo's own assembly it is nearly 200.</summary>
    private const int OfSerializerMax = 80;

    [Fact]
    public async Task A_silo_has_most_of_the_generic_code_that_its_start_and_its_first_agent_need()
    {
        var compiled = await Compiled(StartAndEnd);

        const string Advice = "unless the build said that code is missing ahead of time, delete artifacts/ahead/lists and run ./test --long";
        Assert.True(compiled.Length is > 0 and < CompiledMax, $"a silo compiled {compiled.Length} generic methods: {Advice}");
        var ofSerializer = compiled.Count(method => method.StartsWith("18 Orleans.Serialization:", StringComparison.Ordinal));
        Assert.True(ofSerializer < OfSerializerMax, $"a silo compiled {ofSerializer} generic methods of the serializer: {Advice}");
    }

    [Fact]
    public async Task A_cluster_starts_on_a_processor_without_AVX2_by_compiling_as_it_runs() => Assert.NotEmpty(await Compiled("export DOTNET_EnableAVX2=0\n" + StartAndEnd));

    private static async Task<string[]> Compiled(string script)
    {
        using var folder = new TemporaryFolder();
        await using var shell = TestShell.Start(script, folder.Path, Path.Combine(Repository.Root, "artifacts/bin"));
        Assert.True(await shell.Exit() == 0, shell.Output);
        return [.. File.ReadLines(Assert.Single(Directory.GetFiles(folder.Path, "MesosOrleans.Silo.*.txt"))).Distinct()];
    }
}
