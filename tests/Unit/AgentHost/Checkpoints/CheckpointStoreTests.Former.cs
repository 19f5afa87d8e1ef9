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

        _store.Write(Slave, [new CheckpointChange.Update(Run, AnAgent.UpdateOf("a/b", TaskState.Finished, 2))]);

        Assert.Equal([TaskState.Running, TaskState.Finished], Assert.Single(Tasks(Read())).Updates.Select(update => update.Status.State));
        Assert.Equal(2, File.ReadAllBytes(ExecutorFile)[VersionAt]);
    }

    [Fact]
    public void What_a_strict_start_refuses_stays_as_the_former_version_wrote_it_and_another_start_passes_it_over()
    {
        WriteAsBefore();
        File.AppendAllText(Path.Combine(FormerTask, "task.updates"), "this is no record at all");

        Assert.Contains("task.updates", Assert.Single(Read(strict: true).Errors), StringComparison.Ordinal);
        Assert.True(Directory.Exists(FormerTask));
        Assert.Equal(1, File.ReadAllBytes(ExecutorFile)[VersionAt]);

        Assert.Single(Assert.Single(Tasks(Read(strict: false))).Updates);
        Assert.Empty(Read().Errors);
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
