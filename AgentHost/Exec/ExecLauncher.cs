using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Reaches into running containers, for exec sessions and health checks.</summary>
internal sealed class ExecLauncher(
    TaskLauncherClient launcher, ExternalExec? external = null, Networks.NetworkTable? networks = null, Teams.TeamDirectory? teams = null,
    Teams.TeamSpawners? spawners = null, Teams.TeamLimits? limits = null)
{
    public async Task<bool> CanEnter(IContainer container, CancellationToken cancel) =>
        container is not ExternalContainer || await external!.IsSupported(cancel);

    /// <summary>Whether the container's engine is away, so that a check could not start.</summary>
    public async Task<bool> IsUnreachable(IContainer container, CancellationToken cancel) =>
        container is ExternalContainer && await external!.IsUnreachable(container.Id, cancel);

    /// <summary>Without a container, the command runs on the host as the task's user.</summary>
    public async Task<ExecProcess> Start(IContainer? container, ExecSpec spec)
    {
        var launch = container is ExternalContainer ? external!.LaunchOf(container.Id, spec) : LaunchOf(container as MesosContainer, spec);
        var team = teams?.Find(spec.User ?? spec.SessionUsers?.OfTask);
        var route = team is not null && IsWalled(container) ? spawners?.RouteOf(team.FirstId, container?.Id, container is not null) : null;
        try
        {
            return await ExecProcess.Start(launcher, launch with { Route = route }, spec.Terminal);
        }
        catch (LaunchFailedException e) when (LackOf(container) is [_, ..] lack)
        {
            throw new IOException(e.Message + lack, e);
        }
    }

    /// <summary>What to add to the failure of a command in the container. It is empty unless the team has no processes left.</summary>
    public string LackOf(IContainer? container) => container is not null && limits?.FindLack(container.Id) is { } lack ? $"; {lack}" : "";

    public async Task<TaskNetwork> FindNetwork(IContainer? container, CancellationToken cancel) =>
        container is not null && networks?.Find(container.Id) is { } own ? own.ForChecks()
        : container is ExternalContainer ? await external!.FindNetwork(container, cancel)
        : TaskNetwork.Host;

    private LaunchSpec LaunchOf(MesosContainer? container, ExecSpec spec)
    {
        if (container is { HasFirstProcess: false }) throw new IOException("the task's command has ended");

        var account = spec.User is { } user ? AccountOf(user) : null;
        var variables = new Dictionary<string, string>(spec.Environment, StringComparer.Ordinal);
        foreach (var variable in spec.Command.Environment) variables[variable.Name] = variable.Reveal();
        return new LaunchSpec
        {
            Admission = spec.Admit(),
            Argv = spec.Words,
            Argv0 = spec.Command.Shell ? null : spec.Command.Arguments.FirstOrDefault(),
            Environment = LoginVariables.Add(variables, account, spec.Sandbox),
            WorkingDirectory = spec.Sandbox,
            StdoutPath = "-",
            StderrPath = "-",
            Account = account,
            Rlimits = container is null ? [] : Rlimit.Of(spec.ContainerInfo),
            Isolation = LaunchIsolation.None with { Cgroups = container?.Memberships ?? [] },
            Exec = new ExecOptions
            {
                Directory = spec.Place,
                Enter = container?.Pid is { } pid && HasNamespaces(pid) ? pid : null,
                EnterStartTime = container?.StartTime,
                OomScore = container is null ? null : File.ReadAllText($"/proc/{container.Pid}/oom_score_adj").TrimEnd(),
            },
        };
    }

    private UserAccount AccountOf(string user) => teams?.Find(user) is { IsOfCluster: true } team
        ? ContainerUserClient.OfCluster(user, team.FirstId)
        : UserAccountClient.Find(user) ?? throw new IOException($"the user '{user}' does not exist any more");

    /// <summary>A spawner can enter only what it has started. That is neither Docker's container, nor one from before the team.</summary>
    private static bool IsWalled(IContainer? container) => container switch
    {
        ExternalContainer external => external.IsSpawned,
        { Pid: { } pid } => File.ReadAllText($"/proc/{pid}/cmdline") is var words
            && (words.Length == 0 || words.Contains("\0--walls\0", StringComparison.Ordinal)),
        _ => true,
    };

    // The process tells, because a restarted agent may have other isolators than the one that launched the task.
    private static bool HasNamespaces(int pid)
    {
        var words = File.ReadAllText($"/proc/{pid}/cmdline");
        return words.Length > 0
            ? words.Contains("\0--inside\0--control-fd=", StringComparison.Ordinal)
            : new FileInfo($"/proc/{pid}/exe").LinkTarget?.Contains("/mesos-launcher", StringComparison.Ordinal) == true;
    }
}
