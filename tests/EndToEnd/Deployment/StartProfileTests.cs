using System.Buffers.Binary;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>What <c>deploy/ahead/record.sh</c> puts beside the programs, so that they start sooner.</summary>
[Trait("Category", "Long")]
public sealed class StartProfileTests : IDisposable
{
    /// <summary>Where .NET notes in a profile how many methods it had compiled before they were needed.</summary>
    private const int CompiledInTime = 32;

    /// <summary>Where it notes how many methods the profile has, and how many loads of assemblies.</summary>
    private const int Methods = 16, Loads = 20;

    /// <summary>Where it notes how many methods of the profile that was there it has gone through.</summary>
    private const int Played = 24;

    /// <summary>It records 16,384 of both together and silently no more; a few of those it does not write.</summary>
    private const int RecordsMax = 16_000;

    private const string StartAndEnd =
        """
        coproc dotnet "$1/Silo/MesosOrleans.Silo.dll" --port=0 --work_dir="$1/work"
        silo="$COPROC_PID"
        while read -r line <&"${COPROC[0]}" && [[ "$line" != "silo ready"* ]]; do :; done
        read -r < "$1/go"
        dotnet "$1/Cli/MesosOrleans.Cli.dll" state --master="${line##*/}"
        kill -TERM "$silo"
        wait "$silo"
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task What_a_silo_compiled_at_its_start_and_for_its_first_callers_is_there_when_the_next_needs_it()
    {
        await Run(
            """
            for program in Silo AgentHost Cli; do cp -rp "$2/artifacts/bin/$program/release" "$1/$program"; done
            "$2/deploy/ahead/record.sh" "$1"/{Silo,AgentHost,Cli}
            mkfifo "$1/go"
            """);
        byte[][] Recorded() => [Read("Silo/start.profile"), Read("Silo/serve.profile"), Read("AgentHost/start.profile")];
        var recorded = Recorded();
        Assert.All(recorded, profile => Assert.Equal(0, Counter(profile, CompiledInTime)));

        // In a new one .NET writes how it went with the one that was there.
        await RunSilo("mkdir \"$1/new\"; export MESOS_RECORD_START=\"$1/new\"");
        var alone = Read("new/MesosOrleans.Silo/start.profile");
        // Of some 800 that are not compiled ahead.
        Assert.InRange(Counter(alone, CompiledInTime), 100, ushort.MaxValue);
        Assert.InRange(Counter(Read("new/MesosOrleans.Silo/serve.profile"), Played), 1, Count(recorded[1], Methods));
        // A silo's own start has to fit. The recorded one may be filled up by the agent that came meanwhile.
        Assert.All([alone, .. recorded[1..]], profile => Assert.InRange(Count(profile, Methods) + Count(profile, Loads), 1_000, RecordsMax));

        // Without that wish they stay as they are, and no copy is ever where others could take its place.
        var temporary = Directory.CreateDirectory(Path.Combine(_folder.Path, "temporary")).FullName;
        Directory.SetLastWriteTimeUtc(temporary, DateTime.UnixEpoch);
        await RunSilo("export TMPDIR=\"$1/temporary\" DOTNET_EnableDiagnostics=0");
        Assert.Equal(DateTime.UnixEpoch, Directory.GetLastWriteTimeUtc(temporary));
        Assert.Equal(recorded, Recorded());
    }

    [Fact]
    public async Task What_emulated_agents_compiled_is_there_when_those_of_the_next_bench_need_it()
    {
        await Run(
            """
            for program in Silo AgentHost Cli Bench; do mkdir "$1/$program"; cp -rp "$2/artifacts/bin/$program/release" "$1/$program"; done
            rm -f "$1"/Bench/release/*.profile
            "$2/deploy/ahead/record.sh" "$1"/{Silo,AgentHost,Cli,Bench}/release
            MESOS_RECORD_START="$1/new" dotnet "$1/Bench/release/MesosOrleans.Bench.dll" slaves --count=10 --replicas=0
            """);

        Assert.InRange(Counter(Read("new/MesosOrleans.Bench/start.profile"), Played), 1, Count(Read("Bench/release/start.profile"), Methods));
    }

    private static int Counter(byte[] profile, int at) => BinaryPrimitives.ReadUInt16LittleEndian(profile.AsSpan(at));

    private static int Count(byte[] profile, int at) => BinaryPrimitives.ReadInt32LittleEndian(profile.AsSpan(at));

    private byte[] Read(string path) => File.ReadAllBytes(Path.Combine(_folder.Path, path));

    /// <summary>Nobody calls the silo, or ends it, before it has read its second profile.</summary>
    private async Task RunSilo(string settings)
    {
        using var watcher = new FileSystemWatcher(Path.Combine(_folder.Path, "Silo"), "serve.profile") { NotifyFilter = NotifyFilters.LastAccess };
        var read = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Changed += (_, _) => read.TrySetResult();
        watcher.EnableRaisingEvents = true;
        await using var go = new FileStream(Path.Combine(_folder.Path, "go"), FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);

        var running = Run($"{settings}; {StartAndEnd}");
        await Task.WhenAny(read.Task, running);
        go.WriteByte((byte)'\n');
        await running;
    }

    private async Task Run(string script)
    {
        await using var shell = TestShell.Start("set -euo pipefail\n" + script, _folder.Path, Repository.Root);
        Assert.True(await shell.Exit() == 0, shell.Output);
    }
}
