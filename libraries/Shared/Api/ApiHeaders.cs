namespace MesosOrleans.Api;

/// <summary>The HTTP headers that silos and the command line add to Mesos's protocol. Released silos know none of them.</summary>
internal static class ApiHeaders
{
    /// <summary>Names the cause of a refusal whose status is ambiguous.</summary>
    public const string Refusal = "Mesos-Refusal";

    /// <summary>Values of <see cref="Refusal"/>. A busy silo has not taken the request, so repeating it is safe.</summary>
    public const string Busy = "busy", InvalidCall = "invalid-call", Starting = "starting";

    /// <summary>Lists what the silo supports, with commas, on <c>/master/gateways</c> and on a scheduler's stream.</summary>
    public const string Features = "Mesos-Features";

    public const string KillFeature = "kill", CommandImageFeature = "command-image", AllFeatures = $"{KillFeature},{CommandImageFeature}";

    /// <summary>The leader's <c>IP:PORT</c>, on <c>/master/redirect</c>. Its host name may resolve to another address.</summary>
    public const string Leader = "Mesos-Leader";

    /// <summary>Changes when <c>/master/ca</c> does, so that a saved login can follow new silos and a new CA.</summary>
    public const string Trust = "Mesos-Trust";

    /// <summary>The percent-encoded image for the commands of an ACCEPT. The v1 API has no <c>CommandInfo.container</c>.</summary>
    public const string CommandImage = "Mesos-Command-Image";
}
