using System.Collections.Immutable;
using System.Security.Cryptography;
using Xunit;
using Files = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MesosOrleans.Tests.EndToEnd.Volumes;

/// <summary>
/// Draws a history of one service with real files and the real restic, and keeps a model of its content: the digest of each file by its
/// name. After each step the copy must see the model's files, and each backup that is listed as good must have those of its time.
/// </summary>
internal sealed class VolumeHistory(VolumeCluster cluster, string name, int seed)
{
    private readonly Random _random = new(seed);
    private readonly Dictionary<string, Files> _backups = [];
    private readonly List<string> _steps = [];
    private Files _files = Files.Empty;
    private Files? _former;
    private int _version, _written;
    private DateTime _clock = new(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    private string Repository => $"{cluster.Shared}/{name}";

    public async Task Start()
    {
        await Update();
        await Write();
        await BackUp();
    }

    /// <summary>Each round has every kind of step, in a drawn order.</summary>
    public async Task Run(int rounds)
    {
        Func<Task>[] kinds =
            [Write, Write, Rename, BackUp, JumpAndBackUp, Restore, Move, Revert, Update, RollBack, Kill, DamageAndBackUp];
        for (var round = 0; round < rounds; round++)
        {
            _random.Shuffle(kinds);
            foreach (var step in kinds)
            {
                _steps.Add(step.Method.Name);
                await step();
                await CheckCopy();
            }

            await CheckBackups();
        }
    }

    public async Task CheckCopy() => Compare(_files, (await cluster.Copy(name)).Directory, "the copy");

    /// <summary>It restores with restic alone, as a user would who has lost the cluster.</summary>
    public async Task CheckBackups()
    {
        var good = await GoodBackups();
        Assert.NotEmpty(good);
        foreach (var id in good)
        {
            var target = $"{cluster.Mesos.Folder}/restored-{name}";
            var restic = $"RESTIC_PASSWORD='open sesame' timeout 20 restic --no-cache --no-lock -r {Repository}";
            await cluster.Shell($"rm -rf {target}; {restic} restore {id} --target {target} 2>&1 | (! grep -m 1 -i 'error\\|fatal')");
            Compare(_backups[id], Directory.GetDirectories(target, "*#0", SearchOption.AllDirectories).Single(), $"backup {id}");
        }
    }

    /// <summary>Deletes the repository's largest pack, which holds the contents of files.</summary>
    public void Damage() => new DirectoryInfo($"{Repository}/data").GetFiles("*", SearchOption.AllDirectories).MaxBy(pack => pack.Length)!
        .Delete();

    private static string DigestOf(byte[] content) => Convert.ToHexString(SHA256.HashData(content));

    private void Compare(Files expected, string directory, string subject)
    {
        var found = Directory.GetFiles(directory).ToImmutableSortedDictionary(
            path => Path.GetFileName(path), path => DigestOf(File.ReadAllBytes(path)));
        Assert.True(expected.SequenceEqual(found), $"seed {seed}: {subject} differs from the model after {string.Join(", ", _steps)}");
    }

    private async Task<string[]> GoodBackups()
    {
        var listed = (await cluster.Mesos.Json($"volumes backups {name}", "ada")).AsArray();
        return [.. listed.Where(entry => (string?)entry!["state"] == "good").Select(entry => (string)entry!["id"]!)];
    }

    private async Task Write()
    {
        var directory = (await cluster.Copy(name)).Directory;
        var file = _files.IsEmpty || _random.Next(2) == 0 ? $"file{_written++}" : _random.GetItems([.. _files.Keys], 1)[0];
        var content = new byte[_random.Next(100_000, 200_000)];
        _random.NextBytes(content);
        await File.WriteAllBytesAsync($"{directory}/{file}", content);
        File.SetLastWriteTimeUtc($"{directory}/{file}", _clock);
        await cluster.Shell($"chown daemon: '{directory}/{file}'");
        _files = _files.SetItem(file, DigestOf(content));
    }

    private async Task Rename()
    {
        var directory = (await cluster.Copy(name)).Directory;
        var (from, to) = (_random.GetItems([.. _files.Keys], 1)[0], $"file{_written++}");
        File.Move($"{directory}/{from}", $"{directory}/{to}");
        _files = _files.Remove(from).Add(to, _files[from]);
    }

    private async Task BackUp()
    {
        await cluster.Ada($"volumes backup {name}#0");
        _backups.Add((await GoodBackups())[0], _files);
    }

    /// <summary>The clock of snapshots and files jumps by up to ten years, and then stands still.</summary>
    private async Task JumpAndBackUp()
    {
        _clock = _clock.AddDays(_random.Next(-3650, 3650));
        cluster.SetClock(name, _clock);
        await BackUp();
    }

    /// <summary>The first backup may fail on the loss, and the next must then succeed.</summary>
    private async Task DamageAndBackUp()
    {
        Damage();
        if ((await cluster.Mesos.Try($"volumes backup {name}#0", "ada")).Code == 0) _backups.Add((await GoodBackups())[0], _files);
        else await BackUp();
    }

    private async Task Restore()
    {
        var id = _random.GetItems(await GoodBackups(), 1)[0];
        await cluster.Ada($"volumes restore {name}#0 --backup={id}");
        (_former, _files) = (_files, _backups[id]);
    }

    private async Task Move()
    {
        await cluster.Ada($"volumes move {name}#0");
        _former = _files;
    }

    private async Task Revert()
    {
        if (_former is null) await Move();

        await cluster.Ada($"volumes revert {name}#0");
        (_former, _files) = (_files, _former!);
    }

    private async Task Update()
    {
        var fields = $"labels: {{version: '{++_version}'}}, " + cluster.Backup(name, "stop: true, keep: {last: 2}");
        await cluster.Ada("service run -", VolumeCluster.Service(name, "exec sleep 100000", fields));
    }

    private async Task RollBack()
    {
        if (_version < 2) await Update();

        await cluster.Ada($"service rollback {name}");
    }

    private async Task Kill() => await cluster.Ada($"kill {(await cluster.Copy(name)).Task}");
}
