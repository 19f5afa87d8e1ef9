namespace MesosOrleans.Protocol;

/// <summary>Which kind of check a message asks for.</summary>
public static class HealthCheckKind
{
    private const int PortMax = 65535;

    /// <summary>The check of a task: its own, or the one that Mesos 0.19 has in its command.</summary>
    public static HealthCheck? Of(TaskInfo task) => task.HealthCheck ?? task.Command?.HealthCheck;

    /// <summary>The type that is said, else the one whose part is there, as in 0.19.</summary>
    public static HealthCheckType TypeOf(HealthCheck check) => check.Type
        ?? (check.Http is not null ? HealthCheckType.Http
            : check.Command is not null ? HealthCheckType.Command
            : check.Tcp is not null ? HealthCheckType.Tcp
            : HealthCheckType.Unknown);

    /// <summary>Why it cannot be carried out, for the owner of the task; null if it can.</summary>
    /// <param name="check">Which.</param>
    /// <param name="name">What its owner calls it.</param>
    public static string? Problem(HealthCheck check, string name = "health check") => TypeOf(check) switch
    {
        HealthCheckType.Command => check.Command is null or { Shell: false, Value.Length: 0 } ? $"a {name} by command needs a command" : null,
        HealthCheckType.Http => check.Http is not { } http ? $"a {name} by HTTP needs a port"
            : !IsPort(http.Port) ? $"the port {http.Port} of the {name} is invalid: expected 1 to {PortMax}"
            : http.Scheme is not (null or "http" or "https") ? $"the scheme '{http.Scheme}' of the {name} is not known: expected http or https"
            : http.Path is { Length: > 0 } path && path[0] != '/' ? $"the path '{path}' of the {name} does not begin with a slash"
            : null,
        HealthCheckType.Tcp => check.Tcp is not { } tcp ? $"a {name} by TCP needs a port"
            : !IsPort(tcp.Port) ? $"the port {tcp.Port} of the {name} is invalid: expected 1 to {PortMax}"
            : null,
        _ => $"the {name} has an unknown type: expected a command, HTTP or TCP",
    };

    /// <summary>The same of a check that is told and not judged.</summary>
    public static string? ProblemOf(CheckInfo check)
    {
        ArgumentNullException.ThrowIfNull(check);
        return Problem(check.AsHealthCheck(), "check");
    }

    private static bool IsPort(uint port) => port is > 0 and <= PortMax;
}
