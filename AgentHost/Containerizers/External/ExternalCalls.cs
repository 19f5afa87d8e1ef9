using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>The seven calls (rule 18.2), with their input, place and variables (rules 18.7, 18.8).</summary>
/// <param name="settings">What they have in common.</param>
/// <param name="spawners">Start the launches of teams.</param>
/// <param name="plan">Says whether a container descends from its launch, as under OCI.</param>
internal sealed class ExternalCalls(ExternalSettings settings, Teams.TeamSpawners? spawners = null, ContainerizerPlan? plan = null)
{
    /// <param name="own">Names the call, as there is no container.</param>
    public ExternalCall Recover(string own) => new() { Command = ContainerizerCommand.Recover, Environment = Variables(ContainerizerCommand.Recover, own), Limit = settings.Timeout };

    /// <param name="own">Names the call, as there is no container.</param>
    public ExternalCall Containers(string own) =>
        new() { Command = ContainerizerCommand.Containers, Environment = Variables(ContainerizerCommand.Containers, own), Limit = settings.Timeout };

    /// <summary>It has no limit here: the agent gives it up after <c>--executor_registration_timeout</c>.</summary>
    public ExternalCall Launch(ContainerSpec spec, UserAccount? owner)
    {
        var variables = Variables(ContainerizerCommand.Launch, spec.Id.Value, settings.Environment.SetItems(spec.External!.Environment));
        if (settings.HadoopHome.Length > 0) variables["HADOOP_HOME"] = settings.HadoopHome;
        if (settings.FrameworksHome.Length > 0) variables["MESOS_FRAMEWORKS_HOME"] = settings.FrameworksHome;
        if (spec.Uris.Length > 0)
        {
            foreach (var (name, value) in settings.FetcherVariables) variables[name] = value;
        }

        if (!string.IsNullOrEmpty(settings.DefaultImage)) variables["MESOS_DEFAULT_CONTAINER_IMAGE"] = settings.DefaultImage;
        if (spec.Logs is { } logs) variables[Launcher.LogRotation.Variable] = logs.For(spec.Environment).ToString();
        if (spec.Network is { } network) variables[ContainerNetworks.Variable] = network.Directory;
        variables["MESOS_CONTAINERIZER_REPORT"] = $"{ExternalProcessClient.Report}";
        var launch = LaunchRequest.Of(spec, settings.ExecutorPath);
        if (owner is not null)
        {
            var supplementary = owner.Groups.RemoveAll(group => group == owner.GroupId);
            launch = launch with { UserId = owner.UserId, GroupId = owner.GroupId, Groups = supplementary };
            if (owner.Team is { } ids) launch = launch with { IsOfTeam = true, FirstId = owner.KeepsOwners ? ids.FirstId : null };
            if (spec.Team is { IsOfCluster: true }) variables[Fetcher.FetcherProgram.UserId] = $"{owner.UserId}";
        }

        if (spec.TeamCgroup is { } team)
        {
            var ceiling = (ulong)team.MemoryCeiling;
            launch = launch with { CgroupParent = team.RuntimeParent, MaxProcesses = (uint)team.MaxProcesses, TeamMemBytes = ceiling };
        }

        return new ExternalCall
        {
            Command = ContainerizerCommand.Launch,
            Input = HostFrame.Of(ContainerizerLaunchCodec.Instance, launch),
            Directory = spec.Directory,
            Owner = owner,
            Route = RouteOf(spec, owner),
            Environment = variables.ToImmutable(),
        };
    }

    public SpawnRoute? RouteOf(ContainerSpec spec, UserAccount? owner) =>
        plan is { HasUserNamespaces: true } ? spawners?.RouteOf(owner?.Team?.FirstId, spec.Id) : null;

    public ExternalCall Wait(ContainerSpec spec, UserAccount? owner) =>
        About(spec, owner, ContainerizerCommand.Wait, HostFrame.Of(ContainerizerWaitCodec.Instance, new ContainerizerWait(spec.Id))) with { Limit = null };

    public ExternalCall Update(ContainerSpec spec, UserAccount? owner, Resources resources, ResourceLimits limits = default) => About(
        spec, owner, ContainerizerCommand.Update, HostFrame.Of(
            ContainerizerUpdateCodec.Instance,
            new ContainerizerUpdate { ContainerId = spec.Id, Resources = resources, Limits = limits.ToList() }));

    public ExternalCall Usage(ContainerSpec spec, UserAccount? owner) =>
        About(spec, owner, ContainerizerCommand.Usage, HostFrame.Of(ContainerizerUsageCodec.Instance, new ContainerizerUsage(spec.Id)));

    /// <param name="spec">The container.</param>
    /// <param name="owner">Who its sandbox is given to.</param>
    /// <param name="grace">So long it may take to end by itself; zero ends and removes it at once.</param>
    public ExternalCall Destroy(ContainerSpec spec, UserAccount? owner, TimeSpan grace) =>
        About(spec, owner, ContainerizerCommand.Destroy, DestroyFrame(spec.Id, grace)) with { Limit = settings.Timeout + grace };

    /// <summary>Of a container that only the program knows: there is no sandbox.</summary>
    public ExternalCall Destroy(ContainerId orphan) => new()
    {
        Command = ContainerizerCommand.Destroy,
        Input = DestroyFrame(orphan, TimeSpan.Zero),
        Environment = Variables(ContainerizerCommand.Destroy, orphan.Value),
        Limit = settings.Timeout,
    };

    private static byte[] DestroyFrame(ContainerId id, TimeSpan grace) =>
        HostFrame.Of(ContainerizerDestroyCodec.Instance, new ContainerizerDestroy(id) { Grace = grace > TimeSpan.Zero ? grace : null });

    private ExternalCall About(ContainerSpec spec, UserAccount? owner, ContainerizerCommand command, byte[] input) => new()
    {
        Command = command,
        Input = input,
        Directory = spec.Directory,
        Owner = owner,
        Environment = Variables(command, spec.Id.Value),
        Limit = settings.Timeout,
    };

    private ImmutableSortedDictionary<string, string> Variables(ContainerizerCommand command, string id) => Variables(command, id, settings.Environment).ToImmutable();

    /// <summary>The agent's words are the last (rule 18.7).</summary>
    private ImmutableSortedDictionary<string, string>.Builder Variables(ContainerizerCommand command, string id, ImmutableSortedDictionary<string, string> over)
    {
        var variables = over.SetItems(settings.Options).ToBuilder();
        variables["MESOS_LIBEXEC_DIRECTORY"] = settings.LibexecDirectory;
        variables["MESOS_WORK_DIRECTORY"] = settings.WorkDirectory;
        variables[CallMark.Variable] = CallMark.Of(command, id);
        if (variables.TryGetValue("PATH", out var path)) variables["PATH"] = WithoutRelativeEntries(path);
        return variables;
    }

    /// <summary>A call runs as root in a sandbox, where a relative or empty entry would find the task's own programs.</summary>
    private static string WithoutRelativeEntries(string searchPath)
    {
        var absolute = searchPath.Split(':').Where(entry => entry.StartsWith('/'));
        return string.Join(':', absolute.DefaultIfEmpty("/usr/bin"));
    }
}
