using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Schedulers;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Tasks;

/// <summary><c>mesos execute</c>: a framework of one task.</summary>
internal static class ExecuteCommand
{
    private static readonly TimeSpan KillLimit = TimeSpan.FromSeconds(15);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(ExecuteFlags.Set, args, out var values, out var code))
        {
            return code;
        }

        var task = ExecuteTask.Of(values);
        using var interrupt = new Interrupt();
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(interrupt.Token);
        if (values.Get(TaskFlags.Timeout) is { } timeout)
        {
            limit.CancelAfter(timeout);
        }

        using var master = new MasterHttp(values);
        using var sandboxes = new Sandboxes(master);
        try
        {
            var owner = await TaskOwner.Find(values, HasImage(task), master, limit.Token);
            if (owner.UserInImage is { } user && task.Command is { } command)
            {
                var variables = command.Environment.Add(new(ContainerSupport.UserVariable, user));
                task = task with { Command = command with { Environment = variables } };
            }

            // The framework must still live while its task is being killed, so it is not made with the limit's token.
            var framework = new FrameworkInfo
            {
                Name = task.Name,
                User = owner.User,
                Role = owner.Role,
                Checkpoint = values.Get(ExecuteFlags.Checkpoint),
                Capabilities = TaskFlags.CapabilitiesFor(task.Resources + (task.Executor?.Resources ?? default)),
            };
            await using var scheduler = await HttpSchedulerClient.Subscribe(master, framework, limit.Token);
            await using var run = new ExecuteRun(scheduler, master, sandboxes, values, task, owner.Role);
            try
            {
                var end = await run.UntilEnd(limit.Token);
                await run.PrintOutput(end, interrupt.Token);
                var exitCode = TaskEnd.ExitCodeOf(end);
                return exitCode == ExitCodes.Ok && run.CutOutput is { } cut ? throw new CliException(Sandboxes.DescribeCut(cut)) : exitCode;
            }
            catch (OperationCanceledException) when (limit.IsCancellationRequested)
            {
                if (await run.Kill(KillLimit) is { } end && !interrupt.Token.IsCancellationRequested)
                {
                    await run.PrintOutput(end, interrupt.Token);
                }

                throw;
            }
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            if (interrupt.Token.IsCancellationRequested)
            {
                return ExitCodes.Interrupted;
            }

            await Console.Error.WriteLineAsync("mesos execute: --timeout has passed");
            return ExitCodes.TimedOut;
        }
    }

    /// <summary>In root's task, an image runs as its own user.</summary>
    private static bool HasImage(TaskInfo task) => task.Command?.Container is not null
        || (task.Container ?? task.Executor?.Container) is { Docker: not null } or { Mesos.Image: not null };
}
