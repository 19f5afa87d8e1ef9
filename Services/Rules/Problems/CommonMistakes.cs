using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>Names the mistakes that new users make most, and what to do about each.</summary>
internal static class CommonMistakes
{
    /// <summary>A program that puts itself in the background exits with 0, and its container ends with it.</summary>
    public static string OfEnd(ServiceTask copy) => copy.State == TaskState.Finished
        ? ". A service must keep running: if the program daemonizes, make it stay in the foreground; if its work is done, use a job"
        : "";

    public static string OfCheck(ServiceDefinition service, ServiceTask copy, string cause)
    {
        var isRefused = cause.Contains("Connection refused", StringComparison.OrdinalIgnoreCase);
        return isRefused && !service.Task.Ports.IsEmpty ? $". {WhereToListen(service, copy, port: null)}" : "";
    }

    public static string OfClients(ServiceStatus service, FailingClients failing)
    {
        var copy = service.Tasks.FirstOrDefault(one => one.Id == failing.TaskId);
        var subject = copy is null ? "a copy" : $"copy {copy.Index}";
        return failing.Cause switch
        {
            "refused" when copy is not null =>
                $"{subject} refuses connections at {failing.Address}. {WhereToListen(service.Definition, copy, PortOf(failing.Address))}",
            "unreachable" => $"the router on {failing.Router} cannot connect to {subject} at {failing.Address}; check the firewall",
            "other_network" => $"the router on {failing.Router} cannot reach the copies' network; give their port a hostPort",
            "bad_answer" => $"{subject} does not answer in the protocol of 'publish'; a server with TLS of its own needs protocol tcp",
            "closed" => $"{subject} closes each connection before it answers",
            "overloaded" => $"the router on {failing.Router} has too many open requests for it; add copies",
            ClientFailure.ServerError => $"{subject} answers each request with a status of 500 or more",
            var cause => $"each request through the router on {failing.Router} fails ({cause})",
        };
    }

    private static int? PortOf(string? address) => int.TryParse(address?.Split(':')[^1], out var port) ? port : null;

    private static string WhereToListen(ServiceDefinition service, ServiceTask copy, int? port)
    {
        var ports = Enumerable.Range(0, service.Task.Ports.Length).Select(index => HealthRules.PortAt(service, copy, index)).ToList();
        var index = Math.Max(0, ports.FindIndex(one => one?.Outside == port));
        var declared = service.Task.Ports.ElementAtOrDefault(index);
        var wanted = declared?.ContainerPort is > 0 and var inside ? $"its containerPort {inside}" : $"the port in $PORT{index}";
        if (service.IsPod) wanted = "the port of its endpoint";

        var passesOnLoopback = copy.Healthy == true && service.Task.Ports.Length == 1
            && service.HealthChecks.Any(check => check is { OnAgent: true, Command: null, Port: null });
        return passesOnLoopback
            ? "Its check passes on 127.0.0.1, so the server listens only on loopback; make it listen on 0.0.0.0"
            : $"The server must listen on {wanted}, and on 0.0.0.0 instead of loopback";
    }
}
