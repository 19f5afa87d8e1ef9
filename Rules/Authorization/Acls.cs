using System.Collections.Immutable;

namespace MesosOrleans.Authorization;

/// <summary>Something that a principal wants to do, named as in <c>--acls</c>, with the names of its subjects and of its object there.</summary>
/// <param name="Name">As Mesos calls it: <c>run_tasks</c>.</param>
/// <param name="Subjects">Who: <c>principals</c>; for HTTP <c>usernames</c>, <c>ips</c> and <c>hostnames</c>.</param>
/// <param name="Object">To whom or what: <c>users</c>, <c>roles</c>, <c>framework_principals</c>, <c>paths</c>, <c>urls</c>.</param>
public sealed record AclAction(string Name, ImmutableArray<string> Subjects, string Object)
{
    private static readonly ImmutableArray<string> Principals = ["principals"];
    private static readonly ImmutableArray<string> Http = ["usernames", "ips", "hostnames"];

    /// <summary>A framework registers with a role (Mesos 0.20; 0.19's ACLs call it <c>receive_offers</c>, which is accepted).</summary>
    public static readonly AclAction RegisterFrameworks = new("register_frameworks", Principals, "roles");

    /// <summary>A task or an executor runs as a user.</summary>
    public static readonly AclAction RunTasks = new("run_tasks", Principals, "users");

    /// <summary>Somebody ends a framework that is perhaps another's (Mesos 0.20).</summary>
    public static readonly AclAction ShutdownFrameworks = new("shutdown_frameworks", Principals, "framework_principals");

    /// <summary>Somebody other than its scheduler ends a task; ours.</summary>
    public static readonly AclAction KillTasks = new("kill_tasks", Principals, "framework_principals");

    /// <summary>Somebody reads an endpoint or a page (Mesos 1.0).</summary>
    public static readonly AclAction GetEndpoints = new("get_endpoints", Principals, "paths");

    /// <summary>Somebody changes something by an endpoint or a page; ours.</summary>
    public static readonly AclAction ChangeEndpoints = new("change_endpoints", Principals, "paths");

    /// <summary>Somebody reads what is in the sandboxes of a user's tasks (Mesos 1.3).</summary>
    public static readonly AclAction AccessSandboxes = new("access_sandboxes", Principals, "users");

    /// <summary>Somebody has a silo change which replicas the log has; ours. Whoever may is trusted with the registry, and with what the silo knows of its databases.</summary>
    public static readonly AclAction ChangeLog = new("change_log", Principals, "replicas") { WantsRule = true };

    /// <summary>Users, tokens, nodes and the CA. Whoever has this right can give itself any other.</summary>
    internal static readonly AclAction ManageAccess = new("manage_access", Principals, "logins") { WantsRule = true };

    public static readonly AclAction HttpGet = new("http_get", Http, "urls");

    public static readonly AclAction HttpPut = new("http_put", Http, "urls");

    public static readonly AclAction ReserveResources = new("reserve_resources", Principals, "roles");
    public static readonly AclAction UnreserveResources = new("unreserve_resources", Principals, "reserver_principals");
    public static readonly AclAction CreateVolumes = new("create_volumes", Principals, "roles");
    public static readonly AclAction DestroyVolumes = new("destroy_volumes", Principals, "creator_principals");
    public static readonly AclAction ResizeVolumes = new("resize_volumes", Principals, "roles");

    public static readonly AclAction LaunchNestedAsUser = new("launch_nested_containers_as_user", Principals, "users") { IsOptIn = true };
    public static readonly AclAction LaunchNestedUnderUser =
        new("launch_nested_containers_under_parent_with_user", Principals, "users") { IsOptIn = true };
    public static readonly AclAction LaunchSessionsAsUser = new("launch_nested_container_sessions_as_user", Principals, "users");
    public static readonly AclAction LaunchSessionsUnderUser =
        new("launch_nested_container_sessions_under_parent_with_user", Principals, "users");
    public static readonly AclAction AttachInput = new("attach_containers_input", Principals, "users");
    public static readonly AclAction AttachOutput = new("attach_containers_output", Principals, "users");
    public static readonly AclAction WaitNested = new("wait_nested_containers", Principals, "users");
    public static readonly AclAction KillNested = new("kill_nested_containers", Principals, "users");
    public static readonly AclAction RemoveNested = new("remove_nested_containers", Principals, "users");

    public static readonly AclAction RegisterAgents = new("register_agents", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction MarkAgentsGone = new("mark_agents_gone", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction DrainAgents = new("drain_agents", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction RunMachineActions = new("run_machine_actions", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction DeactivateAgents = new("deactivate_agents", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction ReactivateAgents = new("reactivate_agents", Principals, "agents") { IsOptIn = true };
    public static readonly AclAction GetSchedules = new("get_maintenance_schedules", Principals, "machines") { IsOptIn = true };
    public static readonly AclAction UpdateSchedules = new("update_maintenance_schedules", Principals, "machines") { IsOptIn = true };
    public static readonly AclAction GetMaintenanceStatuses = new("get_maintenance_statuses", Principals, "machines") { IsOptIn = true };
    public static readonly AclAction StartMaintenances = new("start_maintenances", Principals, "machines") { IsOptIn = true };
    public static readonly AclAction StopMaintenances = new("stop_maintenances", Principals, "machines") { IsOptIn = true };
    public static readonly AclAction UpdateWeights = new("update_weights", Principals, "roles") { IsOptIn = true };
    public static readonly AclAction UpdateQuotas = new("update_quotas", Principals, "roles");
    public static readonly AclAction GetQuotas = new("get_quotas", Principals, "roles") { IsOptIn = true };
    public static readonly AclAction SetLogLevel = new("set_log_level", Principals, "level") { IsOptIn = true };
    public static readonly AclAction AccessMesosLogs = new("access_mesos_logs", Principals, "logs") { IsOptIn = true };
    public static readonly AclAction ViewFlags = new("view_flags", Principals, "flags") { IsOptIn = true };
    public static readonly AclAction ViewFrameworks = new("view_frameworks", Principals, "users") { IsOptIn = true };
    public static readonly AclAction ViewTasks = new("view_tasks", Principals, "users") { IsOptIn = true };
    public static readonly AclAction ViewExecutors = new("view_executors", Principals, "users") { IsOptIn = true };
    public static readonly AclAction ViewRoles = new("view_roles", Principals, "roles") { IsOptIn = true };

    public static ImmutableArray<AclAction> All { get; } =
    [
        RegisterFrameworks, RunTasks, ShutdownFrameworks, KillTasks, GetEndpoints, ChangeEndpoints, AccessSandboxes, ChangeLog, HttpGet,
        HttpPut, RegisterAgents, MarkAgentsGone, DrainAgents, DeactivateAgents, ReactivateAgents, UpdateWeights, SetLogLevel,
        RunMachineActions, AccessMesosLogs, ViewFlags, ViewFrameworks, ViewTasks, ViewExecutors, ViewRoles, UpdateQuotas, GetQuotas,
        GetSchedules, UpdateSchedules, GetMaintenanceStatuses, StartMaintenances, StopMaintenances,
        LaunchSessionsAsUser, LaunchSessionsUnderUser, AttachInput, AttachOutput, WaitNested, KillNested, RemoveNested,
        ReserveResources, UnreserveResources, CreateVolumes, DestroyVolumes, ResizeVolumes, ManageAccess,
        LaunchNestedAsUser, LaunchNestedUnderUser,
    ];

    /// <summary>The actions by which <see cref="ViewFilter"/> filters the cluster's state.</summary>
    public static ImmutableArray<AclAction> Views { get; } = [ViewFrameworks, ViewTasks, ViewExecutors, ViewRoles];

    /// <summary>Actions of Mesos 1.x that a silo never performs. A feature that adds one must move it to <see cref="All"/>.</summary>
    public static ImmutableArray<string> Absent { get; } =
    [
        "create_block_disks", "destroy_block_disks", "create_mount_disks", "destroy_mount_disks", "destroy_raw_disks",
        "set_quotas", "remove_quotas",

        // In Mesos too, only an agent's own --acls decide these.
        "view_containers",
        "launch_standalone_containers", "kill_standalone_containers", "wait_standalone_containers", "remove_standalone_containers",
        "view_standalone_containers", "modify_resource_provider_configs", "mark_resource_providers_gone", "view_resource_providers",
        "prune_images",
    ];

    /// <summary>
    /// True if the action is checked only when the ACLs name it. Files written for 0.1.0 cannot name it, and with
    /// <c>"permissive": false</c> they would otherwise shut out every agent.
    /// </summary>
    public bool IsOptIn { get; private init; }

    /// <summary>False if the objects have no names, so that a rule can only say ANY or NONE.</summary>
    public bool HasNamedObjects => Object is not ("agents" or "machines" or "level" or "logs" or "flags" or "logins");

    public bool IsHttp => this == HttpGet || this == HttpPut;

    /// <summary>False for what can be written and nothing asks: 0.19's rules for HTTP, which it never asked either.</summary>
    public bool IsAsked => !IsHttp;

    /// <summary>True for what nobody may whom no rule allows it, however permissive the ACLs are.</summary>
    public bool WantsRule { get; private init; }

    public override string ToString() => Name;
}

/// <summary>One rule: which subjects may do something to which objects. As many subjects as the action has, in its order.</summary>
public sealed record Acl(ImmutableArray<Entity> Subjects, Entity Object);

/// <summary>Who may do what (mesos.proto ACLs).</summary>
public sealed record Acls
{
    /// <summary>Nothing is forbidden.</summary>
    public static readonly Acls Empty = new();

    /// <summary>What becomes of a request that no rule is about: true, the default: it passes.</summary>
    public bool Permissive { get; init; } = true;

    /// <summary>The rules of each action, in order; none for an action that is missing.</summary>
    public ImmutableDictionary<AclAction, ImmutableArray<Acl>> Rules { get; init; } = ImmutableDictionary<AclAction, ImmutableArray<Acl>>.Empty;

    /// <summary>The actions of <see cref="AclAction.Absent"/> that the text names.</summary>
    public ImmutableArray<string> Ignored { get; init; } = [];

    /// <summary>A sentence for each way in which these ACLs work differently from Mesos 1.x.</summary>
    public IEnumerable<string> Warnings()
    {
        if (!Ignored.IsEmpty)
        {
            yield return $"rules for {string.Join(", ", Ignored)} have no effect, because a silo has no such action";
        }

        if (Permissive && Rules.ContainsKey(AclAction.ChangeEndpoints) && !Rules.ContainsKey(AclAction.RegisterFrameworks))
        {
            yield return "change_endpoints does not cover frameworks, services, jobs or exec; also deny register_frameworks to a reader";
        }

        if (!Permissive && AclAction.All.Where(AllowsByDefault).ToList() is [_, ..] open)
        {
            yield return $"permissive=false does not cover {string.Join(", ", open)}; name an action to restrict it";
        }
    }

    /// <summary>What becomes of a request that no rule is about.</summary>
    public bool AllowsByDefault(AclAction action)
    {
        ArgumentNullException.ThrowIfNull(action);
        return (Permissive && !action.WantsRule) || (action.IsOptIn && !Rules.ContainsKey(action));
    }
}
