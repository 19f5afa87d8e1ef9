namespace MesosOrleans.Protocol;

/// <summary>
/// Proof that <see cref="LaunchGate"/> has passed a process. The launcher's client and the image backends take one with each launch, so
/// a new way to start a process does not compile until it asks the gate.
/// </summary>
internal sealed class Admission
{
    private Admission(ProcessRequest request) => Request = request;

    /// <summary>For the agent's own programs, whose command lines no user chooses.</summary>
    public static Admission OfAgentTool { get; } = new(ProcessRequests.Owned(ProcessKind.AgentTool, ProcessRequest.Root));

    public ProcessRequest Request { get; }

    /// <summary>Asks the gate, and throws what <paramref name="refuse"/> makes of its refusal.</summary>
    public static Admission Demand(ProcessRequest request, IReadOnlyCollection<string> granted, Func<string, Exception> refuse) =>
        LaunchGate.Validate(request, granted) is { } refusal ? throw refuse(refusal) : new(request);
}
