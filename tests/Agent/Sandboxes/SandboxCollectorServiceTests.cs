using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Agent.Sandboxes;

public sealed class SandboxCollectorServiceTests : IAsyncLifetime
{
    private static readonly TimeSpan Delay = TimeSpan.FromDays(7);
    private static readonly TimeSpan Look = TimeSpan.FromMinutes(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-gc-").FullName;
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2014, 6, 3, 0, 0, 0, TimeSpan.Zero));
    private readonly string _work;
    private SandboxCollectorService _collector;
    private bool _isFull;

    public SandboxCollectorServiceTests()
    {
        _work = Directory.CreateDirectory(Path.Combine(_folder, "work")).FullName;
        _collector = Collector();
    }

    public async ValueTask InitializeAsync() => await _collector.StartAsync(TestContext.Current.CancellationToken);

    public async ValueTask DisposeAsync()
    {
        await _collector.StopAsync(CancellationToken.None);
        _collector.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_directory_is_deleted_with_all_that_is_in_it_when_its_delay_is_over()
    {
        var run = Run("a");
        _collector.Schedule(run, _time.GetUtcNow());
        Assert.Equal(_time.GetUtcNow().UtcDateTime, Directory.GetLastWriteTimeUtc(run));
        _time.Advance(Delay);

        await Gone(run);
    }

    [Fact]
    public async Task A_disk_without_room_for_a_new_directory_is_freed()
    {
        using var disk = new SmallDisk(_work);
        var run = Run("a");
        disk.Fill(run, inodes: true);
        Assert.Equal(1, DiskUsageStore.Used(_work));
        _isFull = true;

        _collector.Schedule(run, _time.GetUtcNow());
        _collector.Wake();

        await Eventually.Holds("the disk has room", () => !DiskSpace.IsFull(_work));
        Assert.False(Directory.Exists(run));
    }

    [Fact]
    public void A_disk_counts_as_used_by_its_inodes_if_those_run_out_first()
    {
        using var disk = new SmallDisk(_work);
        for (var i = 0; i < 400; i++) File.WriteAllText(Path.Combine(_work, $"{i}"), "");

        Assert.InRange(DiskUsageStore.Used(_work), 0.8m, 0.9m);
    }

    [Fact]
    public async Task An_agent_that_is_not_root_deletes_a_read_only_tree()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "giving up capabilities needs root");

        // Without these capabilities root has only an owner's rights.
        var programs = Directory.CreateDirectory(Path.Combine(_folder, "bin")).FullName;
        File.WriteAllText(programs + "/rm", "#!/bin/sh\nexec setpriv --bounding-set=-dac_override,-dac_read_search /bin/rm \"$@\"\n");
        File.SetUnixFileMode(programs + "/rm", UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await _collector.StopAsync(CancellationToken.None);
        _collector.Dispose();
        _collector = Collector(isRoot: false, path: programs + ":/usr/bin:/bin");
        await _collector.StartAsync(TestContext.Current.CancellationToken);
        var run = Run("a");
        var module = Directory.CreateDirectory(run + "/go/module").FullName;
        File.WriteAllText(module + "/source.go", "");
        File.SetUnixFileMode(module, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        File.SetUnixFileMode(run + "/go", UnixFileMode.None);

        _collector.Schedule(run, _time.GetUtcNow() - Delay);

        await Eventually.Holds("the collection has ended", () => _collector.Removed == 1);
        Assert.Equal((0, false), (_collector.Failures, Directory.Exists(_work + "/gc")));
    }

    [Fact]
    public async Task A_full_disk_brings_the_end_forward_to_the_next_look()
    {
        var run = Run("a");
        _collector.Schedule(run, _time.GetUtcNow());
        Volatile.Write(ref _isFull, true);
        _time.Advance(Look);

        await Gone(run);
    }

    [Fact]
    public async Task One_look_at_a_full_disk_deletes_more_than_are_moved_at_a_time()
    {
        await _collector.StopAsync(TestContext.Current.CancellationToken);
        _collector.Dispose();
        _collector = Collector();
        var runs = Enumerable.Range(1000, 600).Select(number => Run($"{number}")).ToArray();
        foreach (var run in runs)
        {
            _collector.Schedule(run, _time.GetUtcNow());
        }

        Volatile.Write(ref _isFull, true);
        await _collector.StartAsync(TestContext.Current.CancellationToken);

        await Eventually.Holds("all are gone", () => !runs.Any(Directory.Exists));
    }

    [Fact]
    public async Task What_is_used_again_stays_and_what_is_not_goes()
    {
        var (used, unused) = (Run("used"), Run("unused"));
        _collector.Schedule(used, _time.GetUtcNow());
        _collector.Schedule(unused, _time.GetUtcNow());
        _collector.Schedule(Path.GetFullPath("../..", used), _time.GetUtcNow());
        _collector.Unschedule(used);
        _time.Advance(Delay);

        await Gone(unused);
        Assert.True(File.Exists(Path.Combine(used, "stdout")));
    }

    [Fact]
    public async Task Links_are_deleted_and_what_they_lead_to_stays()
    {
        var outside = Directory.CreateDirectory(Path.Combine(_folder, "outside")).FullName;
        File.WriteAllText(Path.Combine(outside, "file"), "x");
        var run = Run("a");
        File.CreateSymbolicLink(Path.Combine(run, "link"), outside);
        var linked = Path.Combine(_work, "linked");
        File.CreateSymbolicLink(linked, outside);
        _collector.Schedule(run, _time.GetUtcNow());
        _collector.Schedule(linked, _time.GetUtcNow());
        _time.Advance(Delay);

        await Gone(run);
        await Gone(linked);
        Assert.Equal("x", File.ReadAllText(Path.Combine(outside, "file")));
    }

    [Fact]
    public async Task A_directory_that_went_with_its_parent_is_no_problem()
    {
        var run = Run("a");
        _collector.Schedule(Path.GetDirectoryName(run)!, _time.GetUtcNow());
        _collector.Schedule(run, _time.GetUtcNow());
        _time.Advance(Delay);

        await Gone(run);
        Assert.Equal(0, _collector.Paths.Scheduled);
    }

    [Fact]
    public async Task What_a_killed_agent_had_moved_away_is_deleted_by_the_next()
    {
        await _collector.StopAsync(TestContext.Current.CancellationToken);
        _collector.Dispose();
        var left = Directory.CreateDirectory(Path.Combine(_work, "gc", "x", "0")).FullName;
        _collector = Collector();
        await _collector.StartAsync(TestContext.Current.CancellationToken);

        await Gone(left);
    }

    [Fact]
    public async Task Former_sandboxes_are_found_while_the_agent_goes_on_and_what_it_uses_meanwhile_stays()
    {
        await _collector.StopAsync(TestContext.Current.CancellationToken);
        _collector.Dispose();
        _collector = Collector();
        Sandbox("s0", "a", "1");
        var (formerRun, recovered) = (Sandbox("s1", "a", "1"), Sandbox("s1", "b", "1"));
        _collector.Unschedule(recovered.Directory);
        _collector.Inherit();
        Assert.Equal(0, _collector.Paths.Scheduled);

        var again = Sandbox("s1", "a", "2");
        _collector.Unschedule(again.Directory);
        var halfMade = Directory.CreateDirectory(Path.Combine(_work, "slaves", "s2")).FullName;
        _collector.Unschedule(Path.Combine(halfMade, "frameworks", "f"));
        _time.SetUtcNow(Directory.GetLastWriteTimeUtc(halfMade) + (2 * Delay));
        await _collector.StartAsync(TestContext.Current.CancellationToken);

        await Gone(formerRun.Directory);
        await Gone(SandboxPath.OfSlave(_work, new SlaveId("s0")));
        Assert.Equal(["s1", "s2"], Directory.GetDirectories(Path.Combine(_work, "slaves")).Select(Path.GetFileName).Order());
        Assert.Equal([again.Directory, recovered.Directory], SandboxStore.All(_work).Order());
    }

    [Fact]
    public async Task More_sandboxes_than_are_held_in_memory_all_go_and_what_is_used_or_young_stays()
    {
        await _collector.StopAsync(TestContext.Current.CancellationToken);
        _collector.Dispose();
        _collector = Collector(held: 300);
        var used = Sandbox("s", "used", "1");
        _collector.Unschedule(used.Directory);
        Array.ForEach([used.Directory, used.Executor], path => Directory.SetLastWriteTimeUtc(path, _time.GetUtcNow().UtcDateTime));
        var old = Enumerable.Range(0, 500).Select(number => Ended($"{number}")).ToArray();
        _time.Advance(Delay);
        var young = Ended("young");
        // In use: the slave, the framework, one executor and its run.
        Assert.Equal((300, 4), _collector.Paths);

        await _collector.StartAsync(TestContext.Current.CancellationToken);

        await Eventually.Holds("the old ones are gone, the young one is held", () => !old.Any(sandbox => Directory.Exists(sandbox.Executor)) && _collector.Paths.Scheduled == 2);
        Assert.Equal([used.Directory, young.Directory], SandboxStore.All(_work).Order());
    }

    [Fact]
    public void A_survey_goes_on_after_what_cannot_be_read_and_never_finds_that_old()
    {
        var (sound, broken) = (Sandbox("s", "sound", "1"), Sandbox("s", "broken", "1"));
        Directory.Delete(broken.Runs, recursive: true);
        File.CreateSymbolicLink(broken.Runs, broken.Runs);
        var unreadable = new List<string>();

        var found = SandboxStore.Survey(_work, (path, _) => unreadable.Add(path)).ToDictionary();

        Assert.Equal([broken.Executor], unreadable);
        Assert.Equal(
            [SandboxPath.OfSlave(_work, new SlaveId("s")), broken.Framework, broken.Executor],
            found.Where(directory => directory.Value == DateTimeOffset.MaxValue).Select(directory => directory.Key).Order());
        Assert.Equal(Directory.GetLastWriteTimeUtc(sound.Directory), found[sound.Directory]);
    }

    [Fact]
    public void A_sandbox_with_a_time_beyond_the_calendar_does_not_end_a_survey()
    {
        // Other file systems do not keep such a time.
        var work = Directory.CreateDirectory($"/dev/shm/mesos-gc-{Guid.NewGuid():N}").FullName;
        try
        {
            var slave = Directory.CreateDirectory(SandboxPath.OfSlave(work, new SlaveId("s"))).FullName;
            using var touch = System.Diagnostics.Process.Start("touch", ["-d", "@999999999999", slave]);
            touch.WaitForExit();

            Assert.Equal([(slave, DateTimeOffset.MaxValue)], SandboxStore.Survey(work, (_, _) => { }));
        }
        finally
        {
            Directory.Delete(work, recursive: true);
        }
    }

    private SandboxPath Ended(string executor)
    {
        var sandbox = Sandbox("s", executor, "1");
        _collector.Unschedule(sandbox.Directory);
        _collector.Schedule(sandbox.Directory, _time.GetUtcNow());
        _collector.Schedule(sandbox.Executor, _time.GetUtcNow());
        return sandbox;
    }

    private SandboxPath Sandbox(string slave, string executor, string run)
    {
        var sandbox = SandboxPath.Of(_work, new SlaveId(slave), new FrameworkId("f"), new ExecutorId(executor), new ContainerId(run));
        SandboxStore.Create(sandbox);
        return sandbox;
    }

    private SandboxCollectorService Collector(int held = 1000, bool isRoot = true, string path = "/usr/bin:/bin") => new(
        new CollectorSettings(_work, Delay, 0.1m, Look) { Held = held, IsRoot = isRoot },
        new ProgramClient(
            new TaskLauncherClient(NullLogger<TaskLauncherClient>.Instance),
            ImmutableSortedDictionary<string, string>.Empty.Add("PATH", path)),
        _ => Volatile.Read(ref _isFull) ? 1 : 0, _time, NullLogger<SandboxCollectorService>.Instance);

    private string Run(string name)
    {
        var run = Directory.CreateDirectory(Path.Combine(_work, "slaves", name, "runs", "1")).FullName;
        File.WriteAllText(Path.Combine(run, "stdout"), "hello");
        return run;
    }

    /// <summary>Ends when the path and what was moved away are gone.</summary>
    private async Task Gone(string path)
    {
        var gone = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var watch = new FileSystemWatcher(_work) { IncludeSubdirectories = true };
        watch.Deleted += (_, _) => Check();
        watch.Renamed += (_, _) => Check();
        watch.EnableRaisingEvents = true;
        Check();
        await gone.Task.WaitAsync(TestContext.Current.CancellationToken);

        void Check()
        {
            if (FileStatusStore.Of(path) is null && !Directory.Exists(Path.Combine(_work, "gc")))
            {
                gone.TrySetResult();
            }
        }
    }
}
