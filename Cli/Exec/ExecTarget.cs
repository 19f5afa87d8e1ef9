using MesosOrleans.Authentication;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Exec;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Exec;

/// <summary>A running task that <c>exec</c>, <c>cp</c> or <c>port-forward</c> enters, and the ID of its executor's container.</summary>
internal sealed record ExecTarget(SandboxTarget Sandbox, string Container)
{
    public string TaskId => Sandbox.Found.Task.Id;

    /// <exception cref="CliException">The text names no task that runs.</exception>
    public static async Task<ExecTarget> Find(MasterHttp master, FlagValues values, string task, CancellationToken cancel)
    {
        var state = await WorkNames.ReadState(master, [task], cancel);
        var found = TaskFinder.One(state, task, values.Get(SandboxTarget.Framework));
        return await Of(master, values, state, found, cancel);
    }

    public static async Task<ExecTarget> Of(
        MasterHttp master, FlagValues values, StateDocument state, FoundTask found, CancellationToken cancel)
    {
        if (values.Get(PodTasks.Container) is { } name) found = PodTasks.Of(state, found, name)[0];

        var sandbox = SandboxTarget.Of(state, found, "");
        using var slaves = new SlaveHttp(master, TimeSpan.FromSeconds(30));
        var container = found.IsLive
            ? ExecClient.FindContainer(await slaves.State(sandbox.Slave, sandbox.Address, cancel), found.Framework.Id, found.ExecutorId)
            : null;
        return container is null
            ? throw new CliException($"task {found.Task.Id} is not running; its last known state is {found.Task.State}")
            : new(sandbox, container);
    }

    /// <summary>The client has a ticket, which is good for one session.</summary>
    public async Task<HttpClient> OpenClient(MasterHttp master, SlavePasses passes, CancellationToken cancel)
    {
        var pass = await passes.Of(Sandbox.Slave, cancel);
        var ticket = master.Credential is null ? null : await master.ExecTicket(Sandbox.Slave, cancel);
        var http = master.AgentClient(Timeout.InfiniteTimeSpan);
        if (pass is not null) http.DefaultRequestHeaders.Add("Authorization", BearerHeader.Write(pass));
        if (ticket is not null) http.DefaultRequestHeaders.Add(ExecWire.TicketHeader, ticket);
        return http;
    }

    public ExecClient NewSession(MasterHttp master, HttpClient http) => new(
        http, new Uri($"{master.Scheme}://{Sandbox.Address}/api/v1"),
        new NestedContainerId(Guid.NewGuid().ToString()) { Parent = new(Container) });

    /// <summary>The variable chooses the task within an executor.</summary>
    public CommandInfo CommandOf(IReadOnlyList<string> words, params IEnumerable<EnvironmentVariable> variables) =>
        new() { Shell = false, Value = words[0], Arguments = [.. words], Environment = [new("MESOS_TASK_ID", TaskId), .. variables] };

    public CliException Lost(Exception reason) =>
        new($"lost the connection to the agent at {Sandbox.Address}, which ends the command: {Connection.TlsException.ReasonOf(reason)}");
}
