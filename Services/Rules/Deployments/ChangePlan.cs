using System.Collections.Immutable;
using MesosOrleans.Services.Marathon;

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
        Edits = [.. change.Edits.Select(edit => _edits[edit.Id] = Plan(edit))];
        _ids.UnionWith(_edits.Keys);
        Locks =
        [
            .. Edits.Where(edit => edit.Action is not null).Select(edit => table.Services.GetValueOrDefault(edit.Id)?.Lock?.Deployment)
                .OfType<RunningDeployment>().Distinct(),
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

    public bool ChangesNothing => DeletedGroups.IsEmpty && ChangedGroups.IsEmpty && Edits.All(edit => edit.Action is null);

    /// <summary>The refusal, or the deployment that would carry the change out.</summary>
    public ServiceResult Result()
    {
        var order = new DependencyOrder(DependenciesOf, id => _edits.GetValueOrDefault(id)?.Action is not null, NameOf);
        var steps = Edits.Where(edit => edit.Action is not null)
            .GroupBy(edit => edit.After is null ? int.MaxValue - order.LevelOf(edit.Id) : order.LevelOf(edit.Id))
            .OrderBy(step => step.Key).ToList();
        foreach (var id in Change.PutGroups.Where(group => !group.Dependencies.IsEmpty).SelectMany(group => Below(group.Id)))
        {
            order.LevelOf(id);
        }

        return Refusal(order.Error) ?? new()
        {
            Definitions = [.. Edits.Select(edit => edit.After).OfType<ServiceDefinition>()],
            Deployment = ChangesNothing && Reverts is null ? EmptyDeployment.At(Version) : new()
            {
                Id = _table.Turn.NewId().ToString(),
                Version = Version,
                Principal = Change.Principal,
                Reverts = Reverts,
                RolledBackFor = Change.RolledBackFor,
                Actions =
                [
                    .. steps.SelectMany((step, index) => step.Select(edit => new DeploymentAction
                    {
                        ServiceId = edit.Id, Type = edit.Action!.Value, Step = index + 1, From = VersionInForce(edit),
                        IsPod = (edit.After ?? edit.Before)?.IsPod ?? false,
                    })),
                ],
            },
        };
    }

    /// <summary>A service that waits for its step of a deployment still runs the version from before that deployment.</summary>
    private DateTimeOffset? VersionInForce(PlannedEdit edit)
    {
        if (edit.Before is not { } before) return null;
        if (_table.Services[edit.Id].Lock is not var (deployment, action)) return before.Version;

        return action.Step > deployment.Record.CurrentStep ? action.From ?? before.Version : before.Version;
    }

    private ServiceResult? Refusal(string? orderError) =>
        Change.ExpectedVersion is { } expected && expected != _table.Draft.Version
            ? Refusals.Of(ServiceRefusal.Stale, "The services have changed meanwhile. Try again.")
            : Change.Edits.Zip(Edits, (edit, planned) => Conflict(edit, planned) ?? Validate(planned)).FirstOrDefault(no => no is not null)
                ?? (orderError is not null ? Refusals.Invalid("/dependencies", orderError)
                    : Locks.IsEmpty || Change.Force || Change.DryRun ? null
                    : Refusals.Locked(Locks.Select(deployment => deployment.Record.Id)));

    private static ServiceResult? Conflict(ServiceEdit edit, PlannedEdit planned) => planned switch
    {
        { Before: null, After: null } => Refusals.UnknownService(edit.Id),
        { Before: not null } when edit.MustBeNew => Refusals.Of(ServiceRefusal.Exists, $"An app with id [{edit.Id}] already exists."),
        _ when edit.ExpectedVersion is { } expected && expected != planned.Before?.Version =>
            Refusals.Of(ServiceRefusal.Stale, $"App '{edit.Id}' has changed meanwhile. Try again."),
        _ => null,
    };

    private ServiceResult? Validate(PlannedEdit edit) => edit switch
    {
        _ when !ReferenceEquals(_edits[edit.Id], edit) => Refusals.Invalid("/id", $"{edit.Id} is named twice."),
        { After: null } => null,
        { After.IsRecovered: true } when Reverts is null => Refusals.Invalid("/cmd", $"{edit.Id}: {RecoveredDefinitions.Advice}"),
        { Before: null } when ServiceIds.Lineage(edit.Id).Skip(1).Concat(Below(edit.Id)).FirstOrDefault(Remains) is { } other =>
            Refusals.Invalid("/id", $"{edit.Id} conflicts with {NameOf(other)}, because a service cannot also be a group."),
        { Before: null } when Reverts is null && WouldMisuseKeptVolumes(edit.Id, edit.After) =>
            Refusals.Invalid("/id", $"{edit.Id} is still being removed, and its volumes stay. Give it the same volumes and role."),
        { After: { Update.Canaries: > 0 } and ({ EveryAgent: true } or { Volumes.IsEmpty: false }) } =>
            Refusals.Invalid("/rollout/canaries", $"{edit.Id} has no room for canaries, because it has volumes or runs on every agent."),
        { Before: { } before } when !DefinitionComparer.HasSameVolumes(before, edit.After) =>
            Refusals.Invalid(
                edit.After.IsPod ? "/volumes" : "/container/volumes",
                $"The persistent volumes of {edit.Id} cannot be changed. Make a new service."),
        { Before: { Volumes.IsEmpty: false } before } when before.Task.Role != edit.After.Task.Role =>
            Refusals.Invalid("/role", $"The role of {edit.Id} cannot be changed, because its volumes belong to '{before.Task.Role}'."),
        _ when edit.After.Task.Ports.Any(port => port.Port == 0) =>
            Refusals.Invalid("/portDefinitions", $"All service ports from {FirstPort} to {LastPort} are taken. Name one for {edit.Id}."),
        _ => DrainPolicy.Validate(edit.After) is { } error ? Refusals.Invalid("/labels", error) : null,
    };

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
            Task = given.Task with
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
            : isDeployed && (before.Instances, before.Verbatim) == (after.Instances, after.Verbatim) ? new(edit.Id, before, before, null)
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
        while (_namedPorts.Contains(_nextPort) || _table.Ports.GetValueOrDefault(_nextPort) > 0)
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

    private IEnumerable<string> DependenciesOf(string id) =>
        (_edits.GetValueOrDefault(id)?.After ?? _table.Find(id)?.Definition) is not { } definition
            ? []
            : ServiceIds.Lineage(id)
                .SelectMany(group => (Remains(id) ? Groups : _table.Draft.Groups).GetValueOrDefault(group)?.Dependencies ?? [])
                .Where(target => target != id).Concat(definition.Dependencies)
                .SelectMany(target => Below(target).Where(other => other != id).Append(target))
                .Where(other => Remains(other) || !Remains(id));

    /// <summary>The services in a group.</summary>
    private IEnumerable<string> Below(string group) =>
        new[] { _table.Ids, _ids }.SelectMany(ids => ids.GetViewBetween(group.TrimEnd('/') + "/", group.TrimEnd('/') + "/\uffff"));
}
