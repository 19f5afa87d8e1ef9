namespace MesosOrleans.Router.Table;

/// <summary>Why the router could not deliver something. The message goes to clients, so it names no machine, copy or service.</summary>
/// <param name="Cause">The word in the answer, the logs and the metric.</param>
/// <param name="Status">The status of the answer to an HTTP request.</param>
/// <param name="Message">One sentence for the client.</param>
internal sealed record Failure(string Cause, int Status, string Message)
{
    public static readonly Failure
        NoCopy = new("no_copy", 503, "The service has no available copy."),
        OutOfReach = new("other_network", 503, "The service's copies are on networks that this machine cannot reach."),
        Overloaded = new("overloaded", 503, "The service has too many open requests."),
        Refused = new("refused", 502, "The service refused the connection."),
        Unreachable = new("unreachable", 502, "The service did not accept the connection in time."),
        Closed = new("closed", 502, "The service closed the connection before it answered."),
        BadAnswer = new("bad_answer", 502, "The service's answer is not valid in the protocol that it has published."),
        LargeHeaders = new("large_headers", 502, "The headers of the service's answer are too large."),
        CutOff = new("cut_off", 502, "The service broke off its answer."),
        MachineSilent = new("machine_silent", 502, "The service's machine has stopped answering."),
        Timeout = new("timeout", 504, "The service has sent nothing for an hour.");
}

/// <summary>One attempt on one copy has failed.</summary>
internal sealed class FailureException(Failure failure, Exception? inner = null) : IOException(failure.Message, inner)
{
    public Failure Failure => failure;

    /// <summary>The copy has got nothing, so any request may go to another.</summary>
    public bool IsUnsent { get; init; }

    /// <summary>The request itself is probably not to blame, so a safe one without a body may be repeated.</summary>
    public bool IsIncidental { get; init; }
}
