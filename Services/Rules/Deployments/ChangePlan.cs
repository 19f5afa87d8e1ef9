using System.Collections.Immutable;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>One edit as it would be stored. It has no action if it changes nothing.</summary>
internal sealed record PlannedEdit(string Id, ServiceDefinition? Before, ServiceDefinition? After, DeploymentActionType? Action);

/// <summary>Works out what a change would do and whether it is allowed, without changing anything.</summary>
internal sealed class ChangePlan
{
    /// <summary>Nothing can be reserved for the role "*", so services with volumes get this one instead.</summary>
    public const string VolumeRole = "services";

    public const int FirstPort = 10_000, LastPort = 30_001;

    private readonly ServiceTable _table;
    private readonly IServiceAccess _access;
    private readonly Dictionary<string, PlannedEdit> _edits = [];
    private readonly SortedSet<string> _ids = new(StringComparer.Ordinal);
    private readonly HashSet<int> _namedPorts;
    private readonly HashSet<string> _putIds;
    private readonly Dictionary<string, string?> _awaitedJobs = [];
    private int _nextPort = FirstPort;

    public ChangePlan(ServiceTable table, IServiceAccess access, ServiceChange change, string? reverts = null)
    {
        (_table, Change, Reverts) = (table, change, reverts);
        _access = access;
        Version = DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Max(table.Now.ToUnixTimeMilliseconds(), table.Draft.Version.ToUnixTimeMilliseconds() + 1));
        _namedPorts = [.. change.Edits.SelectMany(edit => edit.Definition?.Task.Ports ?? []).Select(port => port.Port)];
        var tops = change.DeleteGroups.ToHashSet();
        DeletedGroups = tops.Count == 0 ? [] : [.. table.Draft.Groups.Keys.Where(id => tops.Overlaps(ServiceIds.Lineage(id)))];
        var kept = table.Draft.Groups.RemoveRange(DeletedGroups);
        ChangedGroups =
        [
            .. change.PutGroups.Where(group => kept.GetValueOrDefault(group.Id)?.Dependencies.SequenceEqual(group.Dependencies) is not true)
                .Select(group => group with { Version = Version, Principal = change.Principal }),
        ];
        Groups = kept.SetItems(ChangedGroups.Select(group => KeyValuePair.Create(group.Id, group)));
        _putIds = [.. change.Edits.Where(edit => edit.Definition is not null).Select(edit => edit.Id)];
        Edits = [.. change.Edits.Select(edit => _edits[edit.Id] = Plan(edit))];
        _ids.UnionWith(_edits.Keys);
        Jobs = new(table, this, access.DefaultUser);
        var changedJobs = Jobs.Changed.Select(job => job.Id).ToHashSet();
        var ofJobs = table.WithJobs.Where(one => one.Record.Jobs.Any(job => !job.HasSucceeded && changedJobs.Contains(job.JobId)));
        Locks =
        [
            .. Edits.Where(edit => edit.Action is not null).Select(edit => table.Services.GetValueOrDefault(edit.Id)?.Lock?.Deployment)
                .OfType<RunningDeployment>().Concat(ofJobs).Distinct(),
        ];
    }

    public ServiceChange Change { get; }

    public string? Reverts { get; }

    public DateTimeOffset Version { get; }

    public ImmutableArray<PlannedEdit> Edits { get; }

    public ImmutableArray<string> DeletedGroups { get; }

    public ImmutableSortedDictionary<string, ServiceGroup> Groups { get; }

    public ImmutableArray<ServiceGroup> ChangedGroups { get; }

    public ImmutableArray<RunningDeployment> Locks { get; }

    public JobPlan Jobs { get; }

    public bool ChangesNothing =>
        DeletedGroups.IsEmpty && ChangedGroups.IsEmpty && Edits.All(edit => edit.Action is null) && Jobs.Runs.Count == 0;

    /// <summary>A service as it is after the change.</summary>
    public ServiceDefinition? After(string id) => _edits.TryGetValue(id, out var edit) ? edit.After : _table.Find(id)?.Definition;

    /// <summary>The services and jobs of a group as they are after the change and the rest of its request.</summary>
    public IEnumerable<Work> WorkAfterIn(string group)
    {
        var services = Below(group).Distinct().Select(After).OfType<ServiceDefinition>().Select(Work.Of);
        var replaced = Change.Jobs.Select(job => job.Id).Concat(Change.ReplacedJobs);
        var stored = _table.Jobs.Definitions.ExceptBy(replaced, job => job.Id).Select(Work.Of)
            .Where(job => !Change.DeleteGroups.Any(deleted => ServiceIds.IsBelow(job.Id, deleted)));
        return services.Concat(stored).Concat(Change.Jobs.Select(job => Work.Of(job.Definition!))).Where(work => work.Group == group);
    }

    /// <summary>What keeps a service at the version in force until its step. The change must have passed <see cref="Result"/>.</summary>
    public JobHold? HoldOf(PlannedEdit edit)
    {
        if (Jobs.Runs.Count > 0 && AwaitedJob(edit.Id) is { } job) return new(job, VersionInForce(edit));

        // A suspension runs no job, so the service still waits when it resumes.
        var isSuspension = Reverts is null && edit is { Action: DeploymentActionType.Scale, After.Instances: 0 };
        return isSuspension ? _table.Services[edit.Id].Record.Hold : null;
    }

    /// <summary>The refusal, or the deployment that would carry the change out.</summary>
    public ServiceResult Result()
    {
        var order = new DependencyOrder(DependenciesOf, id => _edits.GetValueOrDefault(id)?.Action is not null || Jobs.IsRun(id), NameOf);
        var steps = Edits.Where(edit => edit.Action is not null)
            .GroupBy(edit => edit.After is null ? int.MaxValue - order.LevelOf(edit.Id) : order.LevelOf(edit.Id))
            .OrderBy(step => step.Key).ToList();
        var runs = Jobs.Runs.ToLookup(job => order.LevelOf(JobPlan.NodeOf(job)));
        var levels = steps.Select(step => step.Key).Union(runs.Select(step => step.Key)).Order().ToList();

        foreach (var id in Change.PutGroups.Where(group => !group.Dependencies.IsEmpty).SelectMany(group => Below(group.Id)))
        {
            order.LevelOf(id);
        }

        return Refusal(order.Error) ?? new()
        {
            Definitions = [.. Edits.Select(edit => edit.After).OfType<ServiceDefinition>()],
            Deployment = ChangesNothing && Reverts is null ? EmptyDeployment.At(Version) with { Principal = Change.Principal } : new()
            {
                Id = _table.Turn.NewId().ToString(),
                Version = Version,
                Principal = Change.Principal,
                Reverts = Reverts,
                RolledBackFor = Change.RolledBackFor,
                Owners = [.. ChangedTasks().SelectMany(StoredOwner.Of).Distinct()],
                Jobs = [.. levels.SelectMany((level, index) => runs[level].Select(job => new DeploymentJob(job.Id, index + 1)))],
                Actions =
                [
                    .. steps.SelectMany(step => step.Select(edit => new DeploymentAction
                    {
                        ServiceId = edit.Id, Type = edit.Action!.Value, Step = levels.IndexOf(step.Key) + 1, From = VersionInForce(edit),
                        IsPod = (edit.After ?? edit.Before)?.IsPod ?? false,
                    })),
                ],
            },
        };
    }

    private IEnumerable<TaskTemplate> ChangedTasks()
    {
        var services = Edits.Where(edit => edit.Action is not null).Select(edit => edit.After ?? edit.Before).OfType<ServiceDefinition>();
        return services.Select(service => service.Task).Concat(Jobs.Runs.Select(job => job.Task));
    }

    /// <summary>A service that waits for its step of a deployment still runs the version from before that deployment.</summary>
    private DateTimeOffset? VersionInForce(PlannedEdit edit)
    {
        if (edit.Before is not { } before) return null;
        if (_table.Services[edit.Id].Record.Hold is { } hold) return hold.Version;
        if (_table.Services[edit.Id].Lock is not var (deployment, action)) return before.Version;

        return action.Step > deployment.Record.CurrentStep ? action.From ?? before.Version : before.Version;
    }

    private ServiceResult? Refusal(string? orderError) =>
        Change.ExpectedVersion is { } expected && expected != _table.Draft.Version
            ? Refusals.Of(ServiceRefusal.Stale, "The services have changed meanwhile. Try again.")
            : Change.Edits.Zip(Edits, (edit, planned) => Conflict(edit, planned) ?? Validate(planned) ?? ValidateSizes(edit, planned))
                .FirstOrDefault(no => no is not null)
                ?? (orderError is not null ? Refusals.Invalid("/dependencies", orderError)
                    : Locks.IsEmpty || Change.Force || Change is { DryRun: true, HeedsLocks: false } ? null
                    : Refusals.Locked(Locks.Select(deployment => deployment.Record.Id)));

    private static ServiceResult? Conflict(ServiceEdit edit, PlannedEdit planned) => planned switch
    {
        { Before: null, After: null } => Refusals.UnknownService(edit.Id),
        { Before: not null } when edit.MustBeNew => Refusals.Of(ServiceRefusal.Exists, $"An app with id [{edit.Id}] already exists."),
        _ when edit.ExpectedVersion is { } expected && expected != planned.Before?.Version =>
            Refusals.Of(ServiceRefusal.Stale, $"Service '{edit.Id}' has changed meanwhile. Try again."),
        _ => null,
    };

    private static string VolumesPath(ServiceDefinition service) => service.IsPod ? "/volumes" : "/container/volumes";

    private ServiceResult? Validate(PlannedEdit edit) => edit switch
    {
        _ when !ReferenceEquals(_edits[edit.Id], edit) => Refusals.Invalid("/id", $"{edit.Id} is named twice."),
        { After: null } => null,
        { After.IsRecovered: true } when Reverts is null => Refusals.Invalid("/cmd", $"{edit.Id}: {RecoveredDefinitions.Advice}"),
        { Before: null } when Reverts is null && _access.NameRefusal(Change.Principal, edit.Id, edit.After.Task) is { } taken =>
            Refusals.Invalid("/id", taken),
        { Before: null } when ServiceIds.Lineage(edit.Id).Skip(1).Concat(Below(edit.Id)).FirstOrDefault(Remains) is { } other =>
            Refusals.Invalid("/id", $"{edit.Id} conflicts with {NameOf(other)}, because a service cannot also be a group."),
        { Before: null } when Reverts is null && WouldMisuseKeptVolumes(edit.Id, edit.After) =>
            Refusals.Invalid("/id", $"{edit.Id} is still being removed, and its volumes stay. Give it the same volumes and role."),
        { After: { Update.Canaries: > 0 } and ({ EveryAgent: true } or { Volumes.IsEmpty: false }) } =>
            Refusals.Invalid("/rollout/canaries", $"{edit.Id} has no room for canaries, because it has volumes or runs on every agent."),
        { Before: { } before } when !DefinitionComparer.HasSameVolumes(before, edit.After) =>
            Refusals.Invalid(
                VolumesPath(edit.After),
                $"The persistent volumes of {edit.Id} cannot be changed, except to a larger size. Make a new service."),
        { Before: { Volumes.IsEmpty: false } before } when before.Task.Role != edit.After.Task.Role =>
            Refusals.Invalid("/role", $"The role of {edit.Id} cannot be changed, because its volumes belong to '{before.Task.Role}'."),
        _ when edit.After.Task.Ports.Any(port => port.Port == 0) =>
            Refusals.Invalid("/portDefinitions", $"All service ports from {FirstPort} to {LastPort} are taken. Name one for {edit.Id}."),
        _ => DrainPolicy.Validate(edit.After) is { } error ? Refusals.Invalid("/labels", error) : null,
    };

    /// <summary>A definition that names a stored version, and has that version's volumes, goes back to it.</summary>
    private ServiceResult? ValidateSizes(ServiceEdit edit, PlannedEdit planned)
    {
        if (planned is not { Before: not null, After: { } after }) return null;

        var service = _table.Services[edit.Id];
        var goesBack = Reverts is not null || service.Find(edit.Definition!.Version)?.Volumes.SequenceEqual(after.Volumes) == true;
        return VolumeGrowth.Validate(service, after, goesBack) is { } error ? Refusals.Invalid(VolumesPath(after), error) : null;
    }

    /// <summary>Until a pruned service has gone, a new one of its name takes over its copies, and with them their data.</summary>
    private bool WouldMisuseKeptVolumes(string id, ServiceDefinition after)
    {
        if (_table.Services.GetValueOrDefault(id) is not { Record.KeepsVolumes: true, Definition.Volumes.IsEmpty: false } leaving)
        {
            return false;
        }

        var paths = leaving.Definition.Volumes.Select(volume => volume.ContainerPath);
        return leaving.Definition.Task.Role != after.Task.Role || !paths.SequenceEqual(after.Volumes.Select(one => one.ContainerPath));
    }

    private PlannedEdit Plan(ServiceEdit edit)
    {
        var service = _table.Find(edit.Id);
        var before = service?.Definition;
        if (edit.Definition is not { } given)
        {
            return new(edit.Id, before, null, DeploymentActionType.Stop);
        }

        var after = given with
        {
            Id = edit.Id,
            Task = RelativeUses.FallBack(given.Task, before?.Task, id => _putIds.Contains(id) || _table.Find(id) is not null) with
            {
                Role = given is { Volumes.IsEmpty: false, Task.Role: "*" } ? VolumeRole : given.Task.Role,
                Ports = AssignPorts(given.Task.Ports, before?.Task.Ports ?? []),
            },
            Version = Version,
            LastScalingAt = Version,
            Principal = Change.Principal,
        };
        // Going back to a configuration keeps the copies that still have it.
        var same = Reverts is not null ? given
            : edit.Restart ? null
            : service?.Copies.Where(copy => copy.IsLive).Select(copy => copy.Definition).Append(before!)
                .DistinctBy(one => one.ConfigVersion).OrderByDescending(one => (one.ConfigVersion == before!.ConfigVersion, one.Version))
                .FirstOrDefault(one => DefinitionComparer.HasSameConfig(one, after));
        after = after with { ConfigVersion = same?.ConfigVersion ?? Version };
        // Repeating a change that has not succeeded must not look like a success.
        var isDeployed = service?.Record.StableVersion == before?.Version;
        return before is null ? new(edit.Id, null, after, DeploymentActionType.Start)
            : before.ConfigVersion != after.ConfigVersion ? new(edit.Id, before, after, DeploymentActionType.Restart)
            : isDeployed && DefinitionComparer.HasSameScale(before, after) ? new(edit.Id, before, before, null)
            : new(edit.Id, before, after, DeploymentActionType.Scale);
    }

    private ImmutableArray<ServicePort> AssignPorts(ImmutableArray<ServicePort> ports, ImmutableArray<ServicePort> before)
    {
        var spare = before.ExceptBy(ports.Select(port => port.Port).Append(0), port => port.Port).ToList();
        var names = ports.Select(port => port.Name).ToHashSet();
        return [.. ports.Select(port => port.Port == 0 ? port with { Port = Reuse(port) ?? FreePort() } : port)];

        int? Reuse(ServicePort port) =>
            (spare.Find(old => old.Name == port.Name) ?? spare.Find(old => !names.Contains(old.Name))) is { } found
            && spare.Remove(found) ? found.Port : null;
    }

    private int FreePort()
    {
        while (_namedPorts.Contains(_nextPort) || _table.HasServicePort(_nextPort))
        {
            _nextPort++;
        }

        return _nextPort <= LastPort ? _nextPort++ : 0;
    }

    /// <summary>How a refusal refers to a service that the request may not have named.</summary>
    private string NameOf(string id)
    {
        if (_edits.ContainsKey(id) || _table.Find(id) is not { } service) return id;
        return _access.Shows(Change.Principal, service.Definition.Task) ? id : HiddenWork.Service;
    }

    private bool Remains(string id) => _edits.TryGetValue(id, out var edit) ? edit.After is not null : _table.Find(id) is not null;

    /// <summary>What a service and the groups above it name as their dependencies.</summary>
    private IEnumerable<string> TargetsOf(ServiceDefinition service) => ServiceIds.Lineage(service.Id)
        .SelectMany(group => (Remains(service.Id) ? Groups : _table.Draft.Groups).GetValueOrDefault(group)?.Dependencies ?? [])
        .Where(target => target != service.Id).Concat(service.Dependencies);

    /// <summary>The services and jobs that come before a service, or before the node of a job.</summary>
    private IEnumerable<string> DependenciesOf(string node)
    {
        if (Jobs.FindNode(node) is { } job)
        {
            return Expand(node, Work.Of(job), job.Dependencies, Jobs.JobsAmong(Work.Of(job), job.Dependencies));
        }

        var definition = _edits.GetValueOrDefault(node)?.After ?? _table.Find(node)?.Definition;
        if (definition is null) return [];

        var earlier = Expand(node, Work.Of(definition), TargetsOf(definition), Jobs.JobsOf(definition));
        return Remains(node) ? earlier.Where(other => Remains(other) || Jobs.FindNode(other) is not null) : earlier;
    }

    /// <summary>A volume waits for nothing, because whatever its group depends on may mount it.</summary>
    private IEnumerable<string> Expand(string node, Work work, IEnumerable<string> targets, IEnumerable<JobDefinition> jobs)
    {
        if (After(node) is { } service && GroupVolumes.IsHolder(service)) return [];

        var services = targets.SelectMany(target => Below(target).Where(other => other != node).Append(target));
        return services.Concat(GroupVolumes.HoldersOf(work)).Concat(jobs.Select(JobPlan.NodeOf));
    }

    /// <summary>A job of this change that the node depends on, directly or not.</summary>
    private string? AwaitedJob(string node)
    {
        if (_awaitedJobs.TryGetValue(node, out var known)) return known;

        var jobs = DependenciesOf(node).Select(other => Jobs.IsRun(other) ? Jobs.FindNode(other)!.Id : AwaitedJob(other));
        return _awaitedJobs[node] = jobs.FirstOrDefault(job => job is not null);
    }

    /// <summary>The services in a group.</summary>
    private IEnumerable<string> Below(string group) =>
        _table.IdsBelow(group).Concat(_ids.GetViewBetween(group.TrimEnd('/') + "/", group.TrimEnd('/') + "/\uffff"));
}
