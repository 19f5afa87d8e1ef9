using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>Names the mistakes that new users make most, and what to do about each.</summary>
internal static class CommonMistakes
{
    /// <summary>How checks word a status of 4xx or an unwanted success, a command that cannot start, and a server without TLS.</summary>
    private static readonly string[] WrongChecks =
    [
        "the answer was 4", "HTTP status 4", "HTTP status 2", "exited with status 126", "exited with status 127",
        "the TLS handshake has failed",
    ];

    private static readonly string[] BashWords = ["source", "[[", "pushd", "declare", "shopt", "let", "function"];

    private static readonly TimeSpan DaemonStart = TimeSpan.FromSeconds(5);

    /// <summary>Waiting will not make such a check pass.</summary>
    public static bool IsWrongCheck(string cause) => Array.Exists(WrongChecks, words => cause.Contains(words, StringComparison.Ordinal));

    /// <summary>A program that daemonizes exits with 0 at once. So does a server that is told to stop, but not repeatedly.</summary>
    public static string OfEnd(ServiceStatus service, TaskFailure failure)
    {
        var isOwnEnd = failure.At - failure.Task.StartedAt < DaemonStart || service.Crashes.Length > 1;
        return failure.Task.State == TaskState.Finished && isOwnEnd
            ? ". A service must keep running: if the program daemonizes, make it stay in the foreground; if its work is done, use a job"
            : OfExit(failure.Task.Message, service.Definition.Task);
    }

    public static string OfExit(string? message, TaskTemplate task)
    {
        if (message is null) return "";

        var hasUnexpandedPath = task.Env.Any(one => one.Name == "PATH" && one.Value?.Contains('$', StringComparison.Ordinal) == true);
        if (hasUnexpandedPath && message.Contains("exited with status 127", StringComparison.Ordinal))
        {
            return ". A program was not found. Nothing expands the $ in the PATH of 'env', so write all its directories";
        }

        if (message.Contains("exited with status 127", StringComparison.Ordinal))
        {
            return BashWords.Any(word => message.Contains($": {word}: ", StringComparison.Ordinal))
                ? ". The command runs in /bin/sh, and that word needs bash; write bash -c '...'"
                : ". A program was not found; if it is a script that exists, its #! line is wrong or has a Windows line end";
        }

        return message.Contains("in a row: Connection refused", StringComparison.Ordinal)
            ? ". If the server only starts slowly, raise the check's gracePeriodSeconds; it must listen on its own port, and on 0.0.0.0"
            : "";
    }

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
            "bad_answer" => $"{subject} does not speak the protocol in 'publish'; use http for HTTP/1, http2 for gRPC, and tcp for TLS",
            ClientFailure.NotFound =>
                $"{subject} has answered every request with 404. It gets the whole path unless 'publish' has stripPath",
            ClientFailure.RedirectLoop =>
                $"{subject} redirects requests to their own URL. The router ends TLS, so the server must trust X-Forwarded-Proto",
            ClientFailure.Rejected => $"{subject} has answered every request with 400 or 403. It must accept the published host name",
            ClientFailure.NoAnswer => $"{subject} takes connections, but its clients give up before it answers",
            "closed" => $"{subject} closes connections before it answers",
            ClientFailure.OtherAddress =>
                $"it has served nothing at {Addresses(service)}, and clients ask for a similar host or another path; check 'publish'",
            ClientFailure.NotHttp => $"it is published at {Addresses(service)}, but its clients speak something else. "
                + "A database needs protocol tcp, and HTTPS a certificate for the name that clients use",
            "cut_off" => $"{subject} breaks off its answers; it crashes meanwhile, or sends less than its Content-Length says",
            "large_headers" => $"{subject} answers with headers that are too large for the router",
            "machine_silent" => $"the machine of {subject} has stopped answering the router on {failing.Router}",
            "timeout" => $"{subject} has sent nothing for an hour",
            "overloaded" => $"the router on {failing.Router} has too many open requests for it; add copies",
            ClientFailure.ServerError => $"{subject} answers with a status of 500 or more",
            var cause => $"requests through the router on {failing.Router} fail ({cause})",
        };
    }

    private static string Addresses(ServiceStatus service) => string.Join(", ", service.Definition.Publish.Where(one => one.IsHttp));

    private static int? PortOf(string? address) => int.TryParse(address?.Split(':')[^1], out var port) ? port : null;

    private static string WhereToListen(ServiceDefinition service, ServiceTask copy, int? port)
    {
        // The ports of another version's copy are not those of this definition.
        if (copy.ConfigVersion != service.ConfigVersion) return "The server must listen on its assigned port, and on 0.0.0.0";

        var ports = Enumerable.Range(0, service.Task.Ports.Length).Select(index => HealthRules.PortAt(service, copy, index)).ToList();
        var index = Math.Max(0, ports.FindIndex(one => one?.Outside == port));
        var declared = service.Task.Ports.ElementAtOrDefault(index);
        var wanted = declared?.ContainerPort is > 0 and var inside ? $"its containerPort {inside}" : $"the port in $PORT{index}";
        if (service.IsPod) wanted = "the port of its endpoint";

        var passesOnLoopback = copy.Healthy == true && service.Task.Ports.Length == 1
            && service.HealthChecks.Any(check => check is { OnAgent: true, Command: null, Port: null });
        return passesOnLoopback
            ? "Its check passes on 127.0.0.1, so the server listens only on loopback; make it listen on 0.0.0.0"
            : $"The server must listen for {declared?.Protocol ?? "tcp"} on {wanted}, and on 0.0.0.0 instead of loopback";
    }
}
