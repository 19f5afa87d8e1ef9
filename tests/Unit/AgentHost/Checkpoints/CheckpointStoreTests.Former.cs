using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.AgentHost.Executors;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Checkpoints;

// What an agent of a former version has left: a directory for each task.
public sealed partial class CheckpointStoreTests
{
    private const int VersionAt = 3;

    private string FormerTask => Path.Combine(RunDirectory, "tasks/a%2Fb");

    private string ExecutorFile => _store.Layout.ExecutorInfo(Slave.Id!.Value, Run);

    [Fact]
    public void Tasks_of_a_former_version_are_recovered_and_go_on_in_a_journal_which_that_version_refuses()
    {
        WriteAsBefore();
        var state = Read();
        Assert.Empty(state.Errors.Concat(state.Notes));
        Assert.Equal([Running.Uuid], Assert.Single(Tasks(state)).Acknowledged);

        CheckpointStore.Convert(Assert.Single(state.FormerRuns));
        _store.Write(Slave, [new CheckpointChange.Update(Run, AnAgent.UpdateOf("a/b", TaskState.Finished, 2))]);

        Assert.Equal([TaskState.Running, TaskState.Finished], Assert.Single(Tasks(Read())).Updates.Select(update => update.Status.State));
        Assert.Equal(2, File.ReadAllBytes(ExecutorFile)[VersionAt]);
        Assert.Empty(Read().FormerRuns);
    }

    [Fact]
    public void Reading_leaves_them_as_the_former_version_wrote_them_and_what_is_damaged_does_not_come_into_the_journal()
    {
        WriteAsBefore();
        File.AppendAllText(Path.Combine(FormerTask, "task.updates"), "this is no record at all");

        var state = Read(strict: false);
        Assert.Contains("task.updates", Assert.Single(state.Errors), StringComparison.Ordinal);
        Assert.Equal((true, false, 1), (Directory.Exists(FormerTask), File.Exists(Journal), (int)File.ReadAllBytes(ExecutorFile)[VersionAt]));

        CheckpointStore.Convert(Assert.Single(state.FormerRuns));
        Assert.Empty(Read().Errors);
        Assert.Single(Assert.Single(Tasks(Read())).Updates);
    }

    [Fact]
    public void A_run_without_any_task_is_given_a_journal_too()
    {
        WriteAsBefore();
        Directory.Delete(Path.GetDirectoryName(FormerTask)!, recursive: true);

        Assert.Empty(Assert.Single(Read().FormerRuns).Journal);
    }

    private void WriteAsBefore()
    {
        Write();
        File.Delete(Journal);
        var executor = File.ReadAllBytes(ExecutorFile);
        executor[VersionAt] = 1;
        File.WriteAllBytes(ExecutorFile, executor);
        Directory.CreateDirectory(FormerTask);
        File.WriteAllBytes(Path.Combine(FormerTask, "task.info"), CheckpointCodecStore.Frame(CheckpointKind.Task, Task));
        File.WriteAllBytes(Path.Combine(FormerTask, "task.updates"), [.. CheckpointCodecStore.Frame(CheckpointKind.Update, Running), .. CheckpointCodecStore.Frame(Running.Uuid)]);
    }
}
