using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Unit.AgentHost.Executors;
using MesosOrleans.Tests.Unit.AgentHost.Tasks;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Checkpoints;

/// <summary>Real files: what is written, and what is read when they are as they should be, or not.</summary>
public sealed partial class CheckpointStoreTests : IDisposable
{
    private static readonly SlaveInfo Slave = AnAgent.Slave with { Checkpoint = true, Attributes = Attributes.Parse("rack:r1") };
    private static readonly FrameworkInfo Framework = ATask.Framework(checkpoint: true);
    private static readonly TaskInfo Task = ATask.With("a/b");
    private static readonly ExecutorInfo Executor = CommandExecutor.Of(AnAgent.F, Task);
    private static readonly RunKey Run = new(AnAgent.F, Executor.ExecutorId, new ContainerId("c1"));
    private static readonly StatusUpdate Running = AnAgent.UpdateOf("a/b", TaskState.Running, 1);

    private readonly string _directory = Directory.CreateTempSubdirectory("mesos-meta").FullName;
    private readonly CheckpointStore _store;

    public CheckpointStoreTests() => _store = new CheckpointStore(new CheckpointLayout(_directory), "boot-1");

    private string RunDirectory => _store.RunDirectory(Slave.Id!.Value, Run);

    private string Journal => Path.Combine(RunDirectory, "tasks.journal");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory, InlineData(false), InlineData(true)]
    public void What_a_full_disk_has_no_room_for_is_written_later_whole_and_once(bool inodes)
    {
        using var disk = new SmallDisk(_directory);
        Write();
        disk.Fill("filler", inodes);
        var other = Run with { Executor = new ExecutorId("other") };
        var failed = AnAgent.UpdateOf("a/b", TaskState.Failed, 2);

        Assert.False(_store.Write(Slave,
        [
            new CheckpointChange.Update(Run, failed with { Status = failed.Status with { Message = new string('x', 100_000) } }),
            new CheckpointChange.Executor(other, Executor with { ExecutorId = other.Executor }, true),
            new CheckpointChange.Task(other, ATask.With("other")),
        ]));
        Assert.False(_store.Write(Slave, []));
        Directory.Delete(Path.Combine(_directory, "filler"), recursive: true);
        Assert.True(_store.Write(Slave, []));

        var state = Read();
        Assert.Empty(state.Errors);
        Assert.Equal([0, 2], Tasks(state).Select(task => task.Updates.Length).Order());
    }

    [Fact]
    public void The_layout_is_that_of_mesos_but_for_one_journal_of_tasks()
    {
        Write();

        Assert.Equal(
            [
                "boot_id", "slaves/S-0/frameworks/F-0000/executors/a%2Fb/executor.info",
                "slaves/S-0/frameworks/F-0000/executors/a%2Fb/runs/c1/tasks.journal", "slaves/S-0/frameworks/F-0000/framework.info",
                "slaves/S-0/slave.info",
            ],
            Directory.EnumerateFiles(Path.Combine(_directory, "meta"), "*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint })
                .Select(file => Path.GetRelativePath(Path.Combine(_directory, "meta"), file)).Order(StringComparer.Ordinal));
        Assert.Equal("S-0", new FileInfo(Path.Combine(_directory, "meta/slaves/latest")).LinkTarget);
        Assert.Equal("c1", new FileInfo(Path.Combine(RunDirectory, "../latest")).LinkTarget);
    }

    [Fact]
    public void What_was_written_is_recovered_equal()
    {
        Write(new CheckpointChange.Acknowledged(Run, Task.TaskId, Running.Uuid));
        var state = Read();

        Assert.Equal(("boot-1", Slave), (state.BootId, state.Slave));
        Assert.Empty(state.Errors.Concat(state.Notes));
        var framework = Assert.Single(state.Frameworks);
        Assert.Equal(Framework, framework.Info);
        var executor = Assert.Single(framework.Executors);
        Assert.Equal((Executor.ExecutorId, Executor.Name, true, Run.Container, RunDirectory),
            (executor.Info.ExecutorId, executor.Info.Name, executor.IsCommand, executor.Container, executor.RunDirectory));
        var task = Assert.Single(executor.Tasks);
        Assert.Equal((Task.TaskId, Task.Resources, Task.Command!.Value), (task.Info.TaskId, task.Info.Resources, task.Info.Command!.Value));
        Assert.Equal([Running.Uuid], task.Updates.Select(update => update.Uuid));
        Assert.Equal([Running.Uuid], task.Acknowledged);
    }

    [Fact]
    public void A_task_with_the_name_of_one_that_is_over_has_nothing_of_it()
    {
        Write();

        _store.Write(Slave, [new CheckpointChange.TaskDone(Run, Task.TaskId), new CheckpointChange.Task(Run, Task)]);

        Assert.Empty(Assert.Single(Tasks(Read())).Updates);
    }

    [Fact]
    public void A_task_that_is_written_anew_and_over_at_once_is_not_there_any_more()
    {
        Write();

        _store.Write(Slave, [new CheckpointChange.Task(Run, Task), new CheckpointChange.TaskDone(Run, Task.TaskId)]);

        Assert.Empty(Assert.Single(Assert.Single(Read().Frameworks).Executors).Tasks);
    }

    [Fact]
    public void A_task_that_is_written_anew_keeps_its_updates()
    {
        Write();

        _store.Write(Slave, [new CheckpointChange.Task(Run, Task with { Name = "anew" })]);

        var task = Assert.Single(Tasks(Read()));
        Assert.Equal(("anew", Running.Uuid), (task.Info.Name, Assert.Single(task.Updates).Uuid));
    }

    [Fact]
    public void A_journal_stays_small_however_many_tasks_pass_and_keeps_those_that_are_not_over()
    {
        Write();
        for (var i = 0; i < 40; i++)
        {
            _store.Write(Slave, [new CheckpointChange.Task(Run, Large($"t{i}")), new CheckpointChange.TaskDone(Run, new TaskId($"t{i - 1}"))]);
            Assert.InRange(new FileInfo(Journal).Length, 1, TaskJournalStore.CompactedFrom);
        }

        var state = Read();
        Assert.Empty(state.Errors.Concat(state.Notes));
        Assert.Equal([("a/b", 1), ("t39", 0)], Tasks(state).Select(task => (task.Info.TaskId.Value, task.Updates.Length)));
    }

    [Fact]
    public void A_journal_of_tasks_that_go_on_is_not_written_anew_for_each_change()
    {
        Write([.. Enumerable.Range(0, 11).Select(i => new CheckpointChange.Task(Run, Large($"t{i}")))]);
        var length = new FileInfo(Journal).Length;

        _store.Write(Slave, [new CheckpointChange.TaskDone(Run, new TaskId("t0"))]);

        Assert.True(new FileInfo(Journal).Length > length);
    }

    [Fact]
    public void A_journal_that_somebody_has_changed_is_named_and_not_written_anew()
    {
        Write();
        File.AppendAllText(Journal, "this is no record at all");

        var error = Assert.Throws<IOException>(() => _store.Write(Slave, [.. Enumerable.Range(0, 11).Select(i => new CheckpointChange.Task(Run, Large($"t{i}")))]));

        Assert.StartsWith($"{Journal} is damaged", error.Message, StringComparison.Ordinal);
        Assert.True(new FileInfo(Journal).Length > TaskJournalStore.CompactedFrom);
    }

    [Fact]
    public void An_error_other_than_a_full_disk_is_thrown_and_names_the_file()
    {
        Write();
        File.Delete(Journal);
        Directory.CreateDirectory(Journal);

        var error = Assert.Throws<IOException>(() => _store.Write(Slave, [new CheckpointChange.Update(Run, Running)]));

        Assert.StartsWith($"{Journal} cannot be opened: Is a directory", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_directory_is_an_empty_state()
    {
        var state = Read();
        Assert.Null(state.Slave);
        Assert.Empty(state.Errors.Concat(state.Notes));
    }

    [Fact]
    public void What_is_history_is_gone_and_what_comes_after_it_in_the_same_group_stays()
    {
        Write();
        var next = Run with { Container = new ContainerId("c2") };
        _store.Write(Slave,
        [
            new CheckpointChange.Update(Run, AnAgent.UpdateOf("a/b", TaskState.Finished, 2)), new CheckpointChange.ExecutorDone(Run), new CheckpointChange.FrameworkDone(AnAgent.F),
            new CheckpointChange.Framework(Framework), new CheckpointChange.Executor(next, Executor, true), new CheckpointChange.Task(next, Task),
        ]);

        var executor = Assert.Single(Assert.Single(Read().Frameworks).Executors);
        Assert.Equal(next.Container, executor.Container);
        Assert.Empty(Assert.Single(executor.Tasks).Updates);
        Assert.False(Directory.Exists(RunDirectory));
    }

    [Fact]
    public void A_half_written_record_is_cut_off_and_the_next_one_is_read_after_it()
    {
        Write();
        File.AppendAllText(Journal, "MOC\u0001half");
        Assert.Single(Tasks(Read()).Single().Updates);
        _store.Write(Slave, [new CheckpointChange.Update(Run, AnAgent.UpdateOf("a/b", TaskState.Finished, 2))]);
        var state = Read();

        Assert.Equal([TaskState.Running, TaskState.Finished], Tasks(state).Single().Updates.Select(update => update.Status.State));
        Assert.Empty(state.Errors.Concat(state.Notes));
    }

    [Fact]
    public void A_bad_record_is_an_error_that_names_the_file_and_if_it_is_passed_over_the_file_can_be_used_again()
    {
        Write();
        File.AppendAllText(Journal, "this is no record at all");
        var length = new FileInfo(Journal).Length;
        Assert.Contains(Journal, Assert.Single(Read(strict: true).Errors), StringComparison.Ordinal);
        Assert.Equal(length, new FileInfo(Journal).Length);

        var state = Read(strict: false);
        Assert.Single(state.Errors);
        Assert.Single(Tasks(state).Single().Updates);
        _store.Write(Slave, [new CheckpointChange.Update(Run, AnAgent.UpdateOf("a/b", TaskState.Finished, 2))]);
        Assert.Equal(2, Tasks(Read()).Single().Updates.Length);
    }

    [Theory, InlineData(0, false), InlineData(10, true), InlineData(20, true)]
    public void A_truncated_executor_is_not_recovered_and_is_an_error_unless_it_is_empty(int length, bool isError)
    {
        Write();
        var path = _store.Layout.ExecutorInfo(Slave.Id!.Value, Run);
        using (var file = File.OpenWrite(path))
        {
            file.SetLength(length);
        }

        var state = Read();
        Assert.Empty(Tasks(state));
        Assert.Contains(path, Assert.Single(isError ? state.Errors : state.Notes), StringComparison.Ordinal);
        Assert.Empty(isError ? state.Notes : state.Errors);
    }

    [Fact]
    public void A_message_of_another_kind_is_an_error()
    {
        Write();
        File.Copy(Path.Combine(_directory, "meta/slaves/S-0/slave.info"), Journal, overwrite: true);

        Assert.Contains("kind Slave", Assert.Single(Read().Errors), StringComparison.Ordinal);
    }

    [Fact]
    public void A_run_whose_executor_cannot_be_read_is_a_leftover_and_not_forgotten()
    {
        Write();
        File.WriteAllText(_store.Layout.ExecutorInfo(Slave.Id!.Value, Run), "foreign");
        var state = Read();

        Assert.Empty(state.Frameworks.Single().Executors);
        Assert.Equal([new LeftoverRun(Run.Container, RunDirectory)], state.Leftovers);
        Assert.Contains("executor.info", Assert.Single(state.Errors), StringComparison.Ordinal);
    }

    [Theory, InlineData("frameworks/F-0000/framework.info"), InlineData("slave.info")]
    public void Runs_of_what_is_missing_are_leftovers(string missing)
    {
        Write();
        File.Delete(Path.Combine(_directory, "meta/slaves/S-0", missing));
        var state = Read();

        Assert.Empty(state.Frameworks);
        Assert.Equal([new LeftoverRun(Run.Container, RunDirectory)], state.Leftovers);
        Assert.Empty(state.Errors);
    }

    [Fact]
    public void Only_the_latest_run_is_recovered()
    {
        Write();
        var next = Run with { Container = new ContainerId("c2") };
        _store.Write(Slave, [new CheckpointChange.Executor(next, Executor, true), new CheckpointChange.Task(next, Task)]);
        var state = Read();

        Assert.Equal(next.Container, state.Frameworks.Single().Executors.Single().Container);
        Assert.Equal([new LeftoverRun(Run.Container, RunDirectory)], state.Leftovers);
    }

    [Fact]
    public void Foreign_files_are_named_and_left_alone_and_remnants_of_a_stopped_process_are_deleted()
    {
        Write();
        var foreign = Path.Combine(_directory, "meta/slaves/S-0/frameworks/notes.txt");
        File.WriteAllText(foreign, "mine");
        File.WriteAllText(Journal + "~new", "half");
        Directory.CreateDirectory(RunDirectory + "~gone/tasks");
        var state = Read();

        Assert.Contains(foreign, Assert.Single(state.Notes), StringComparison.Ordinal);
        Assert.True(File.Exists(foreign));
        Assert.False(Directory.Exists(RunDirectory + "~gone"));
        Assert.False(File.Exists(Journal + "~new"));
        Assert.Empty(state.Leftovers);
        Assert.Single(Tasks(state));
    }

    [Fact]
    public void A_slave_that_is_forgotten_is_not_recovered_and_its_runs_are_leftovers()
    {
        Write();
        _store.ForgetSlave(null);
        var state = Read();

        Assert.Null(state.Slave);
        Assert.Single(state.Leftovers);
        _store.RemoveSlaves(except: null);
        Assert.Empty(Read().Leftovers);
    }

    [Fact]
    public void What_comes_late_of_a_slave_that_is_forgotten_does_not_bring_it_back()
    {
        Write();
        _store.ForgetSlave(Slave.Id);

        Write();

        Assert.Null(Read().Slave);
    }

    private static TaskInfo Large(string id) => ATask.With(id) with { Data = [.. new byte[TaskJournalStore.CompactedFrom / 10]] };

    private void Write(params CheckpointChange[] more) => _store.Write(Slave,
    [
        new CheckpointChange.Framework(Framework), new CheckpointChange.Executor(Run, Executor, true), new CheckpointChange.Task(Run, Task),
        new CheckpointChange.Update(Run, Running), .. more,
    ]);

    private RecoveredState Read(bool strict = true) => new CheckpointReaderStore(_store.Layout, strict).Read();

    private static IEnumerable<RecoveredTask> Tasks(RecoveredState state) => state.Frameworks.SelectMany(framework => framework.Executors).SelectMany(executor => executor.Tasks);
}
