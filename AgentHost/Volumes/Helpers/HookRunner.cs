using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>Runs a backup's command inside the copy, as a command check runs.</summary>
internal sealed class HookRunner(
    ExecutorService executors, ContainerRunsService containers, ContainerSettings settings, ExecLauncher launcher)
{
    private const int TailBytes = 400;

    /// <summary>Returns why the command has failed, or null.</summary>
    public async Task<string?> Run(string name, string command, FrameworkId framework, string taskId, CancellationToken cancel)
    {
        var place = executors.Read(machine => PlaceOf(machine, framework, new TaskId(taskId)));
        if (place is null || containers.Find(place.Container) is not { } container) return $"the copy has ended before backup.{name}";
        if (!await launcher.CanEnter(container, cancel)) return $"the copy's containerizer cannot run backup.{name}: use 'stop'";

        var spec = new ExecSpec
        {
            Command = HookCommand.Of(command),
            Sandbox = place.Sandbox,
            Place = place.Directory,
            Environment = place.Environment,
            ContainerInfo = place.Info,
            User = place.User,
        };
        try
        {
            return await Run(container, spec, cancel) is { } failure ? $"backup.{name} has failed: {failure}" : null;
        }
        catch (Exception e) when (e is LaunchFailedException or IOException or ArgumentException or InvalidOperationException)
        {
            return $"backup.{name} could not start: {e.Message}";
        }
    }

    private Tasks.TaskPlace? PlaceOf(AgentMachine machine, FrameworkId framework, TaskId id)
    {
        var executor = machine.Table.Find(framework)?.Holders.GetValueOrDefault(id);
        return executor?.Launched.GetValueOrDefault(id) is { } task ? settings.PlaceOf(executor, task.Info) : null;
    }

    private async Task<string?> Run(IContainer container, ExecSpec spec, CancellationToken cancel)
    {
        await using var process = await launcher.Start(container, spec);
        process.CloseInput();
        byte[] tail = [];
        var exit = await process.CopyOutput(Keep, cancel);
        var output = Encoding.UTF8.GetString(tail).Trim().ReplaceLineEndings("; ");
        return exit.ExitCode == 0 ? null : $"{exit.Message}: {output}".TrimEnd(' ', ':');

        // Standard output may be a dump of the data.
        Task Keep(Operators.ProcessDataType stream, ReadOnlyMemory<byte> bytes)
        {
            if (stream == Operators.ProcessDataType.Stderr) tail = [.. tail.Concat(bytes.ToArray()).TakeLast(TailBytes)];
            return Task.CompletedTask;
        }
    }
}
