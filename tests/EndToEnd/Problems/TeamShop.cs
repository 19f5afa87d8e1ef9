using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Problems;

/// <summary>A secure cluster with two members. Its agent is not at 127.0.0.1, and its masters soon forget ended tasks.</summary>
public sealed class TeamShop : IAsyncLifetime
{
    public const string AgentIp = "127.0.0.2";

    internal Operator Mesos { get; } = new();

    public int Port { get; } = FreePorts.Next();

    public async ValueTask InitializeAsync()
    {
        if (!Environment.IsPrivilegedProcess) return;

        var init = await Mesos.Try($"init {Operator.OnLoopback()} --work_dir=silo --no-agents_enforce_limits");
        Assert.Matches(@"web UI will be at https://127.0.0.1:\d+/ui.*\n.*/login/credential", init.Errors);
        await Mesos.Start("silo --work_dir=silo --max_completed_tasks_per_framework=3");
        var shared = Directory.CreateDirectory($"{Mesos.Folder}/shared").FullName;
        await Mesos.Start($"agent --join={init.Printed.Split('=')[^1]} --work_dir=agent --ip={AgentIp} --hostname={AgentIp} "
            + $"--shared_paths={shared} "
            + $"--resources='cpus:8;mem:4096;{FreePorts.ForTasks()}' "
            + $"--port={FreePorts.Next()} --container_log_size=4KB --max_completed_executors_per_framework=1");
        await Mesos.Run("login", "ada", await Mesos.Run("user add ada --roles=shop --unix_users=daemon"));
        await Mesos.Run("login", "bob", await Mesos.Run("user add bob --roles=blog --unix_users=bin"));
        await Mesos.Run($"publish allow shop --ports={Port}");
    }

    public ValueTask DisposeAsync() => Mesos.DisposeAsync();

    public Task<string> Ada(string line, string? input = null) => Mesos.Run(line, "ada", input);

    /// <summary>Repeats a command of ada until its output matches, and returns that output.</summary>
    public async Task<string> Says(string line, string pattern)
    {
        Answer? last = null;
        var wait = Eventually.Holds(pattern, async () =>
        {
            last = await Mesos.Try(line, "ada");
            return Regex.IsMatch(last.Printed, pattern);
        });
        Assert.True((await Task.WhenAny(wait)).IsCompletedSuccessfully, $"'{line}' never said '{pattern}': {last}");
        return last!.Printed;
    }

    /// <summary>Runs a command of ada on a terminal of 60 columns.</summary>
    public async Task<Answer> OnTerminal(string line)
    {
        await using var terminal = TestShell.Start(
            "cd $1; XDG_CONFIG_HOME=$1/ada script -qec \"stty cols 60; dotnet $2 $3\" /dev/null < /dev/null", Mesos.Folder,
            TestProgram.PathOf("Cli"), line);
        return await Support.Commands.Mesos.End(terminal);
    }
}
