using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;

namespace MesosOrleans.CommandExecutor;

/// <summary>
/// The command executor as a program (rules 15.3 to 15.5; Mesos 0.19 <c>src/launcher/executor.cpp</c>): one task, whose command it runs, and whose end is told before this one ends. An agent that restarts finds it again.
/// </summary>
internal static class Program
{
    private const int BadUsage = 2, Failed = 1;

    private const string Unreported = "The task's end was not reported";

    // Rule 15.3.
    private const string SecondTask = "Attempted to run multiple tasks using a \"command\" executor";

    private static async Task<int> Main(string[] args)
    {
        if (args is [ProgramName.ExecOption, var program, _, ..]) return Exec.Run(program, args[2..]);
        if (ExecutorArguments.Parse(args, out var error) is not { } arguments)
        {
            await (error is null ? Console.Out : Console.Error).WriteLineAsync(error is null ? ExecutorArguments.Usage : $"mesos-executor: {error}");
            return error is null ? 0 : BadUsage;
        }

        // A containerizer may pass the host's path of a sandbox that it has mounted elsewhere, as the working directory.
        string?[] places = [Environment.GetEnvironmentVariable("MESOS_SANDBOX"), Environment.GetEnvironmentVariable("MESOS_DIRECTORY")];
        var sandbox = Array.Find(places, Directory.Exists) ?? ".";
        var isMarked = !arguments.IsGroup && Array.Exists(places, place => place is not null);
        if (isMarked) ExecutorMarker.Set(sandbox, Unreported);
        var failure = await Serve(arguments, sandbox);
        if (isMarked) ExecutorMarker.Set(sandbox, failure);
        if (failure is null) return 0;
        await Console.Error.WriteLineAsync($"mesos-executor: {failure}");
        return Failed;
    }

    /// <returns>What went wrong; null if nothing did.</returns>
    private static async Task<string?> Serve(ExecutorArguments arguments, string sandbox)
    {
        try
        {
            // Mesos 0.19 has no variable for the socket, which is the only way to an agent that uses TLS or is on another network.
            var environment = ExecutorEnvironment.Read();
            environment = environment with { Directory = sandbox, AgentSocket = environment.AgentSocket ?? "executor.sock" };
            await using var executor = MesosExecutor.Start(new ExecutorOptions { Environment = environment });
            if (!arguments.IsGroup) return await Run(executor, arguments) ? null : executor.Failure ?? Unreported;
            using var agent = new ExecutorClient(environment);
            await new GroupExecutor(executor, agent).Run();
            return executor.Failure;
        }
        catch (NotAnExecutorException e)
        {
            return e.Message;
        }
    }

    /// <returns>True if the agent has the task's terminal update.</returns>
    private static async Task<bool> Run(MesosExecutor executor, ExecutorArguments arguments)
    {
        using var over = new CancellationTokenSource();
        Command? command = null;
        KillPolicy? policyOfTask = null;
        var told = Task.FromResult(false);
        try
        {
            await foreach (var happening in executor.Events(over.Token))
            {
                switch (happening)
                {
                    case ExecutorEvent.Launch { Task: var second } when command is not null:
                        _ = executor.Update(second.TaskId, TaskState.Failed, SecondTask, cancel: CancellationToken.None);
                        break;
                    case ExecutorEvent.Launch { Task: var task }:
                        policyOfTask = task.KillPolicy;
                        var name = arguments.Words is null ? ProgramName.Of(task.Command) : null;
                        command = Command.Start(arguments.Words ?? TaskCommand.Words(task.Command), [], out var reason, name);
                        told = Tell(executor, task.TaskId, command, reason, over);
                        break;
                    case ExecutorEvent.Kill { Policy: var policy } when command is not null:
                        _ = command.Kill(TaskCommand.Grace(policy, policyOfTask));
                        break;
                }
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The task has ended.
        }

        if (command is not null) await command.Kill(TaskCommand.Grace(null, policyOfTask));
        return await told;
    }

    private static async Task<bool> Tell(
        MesosExecutor executor, TaskId task, Command? command, string? reason, CancellationTokenSource over)
    {
        try
        {
            if (command is null)
            {
                await executor.Update(task, TaskState.Failed, reason, cancel: CancellationToken.None);
            }
            else
            {
                var running = executor.Update(task, TaskState.Running, cancel: CancellationToken.None);
                var outcome = TaskOutcome.Of(await command.Ended, command.IsKilled);
                await running;
                await executor.Update(task, outcome.State, outcome.Message, cancel: CancellationToken.None);
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            // No agent is left that could be told.
            return false;
        }
        finally
        {
            await over.CancelAsync();
        }
    }
}
