using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>A task that runs as a child process of the executor.</summary>
internal sealed class ChildProcess(TaskInfo task) : IGroupProcess
{
    private Command? _command;

    public async Task<ProcessEnd> Run(Action started)
    {
        _command = Command.Start(GroupCommand.Words(task), GroupCommand.Variables(task), out var reason);
        if (_command is null) return new(TaskState.Failed, reason) { Reason = TaskStatusReason.ContainerLaunchFailed };
        started();
        var exit = await _command.Ended;
        return new(exit.ExitCode == 0 ? TaskState.Finished : TaskState.Failed, exit.Message);
    }

    public Task Kill(TimeSpan grace) => _command?.Kill(grace) ?? Task.CompletedTask;
}
