namespace MesosOrleans.VolumeSteps;

/// <summary>
/// How a helper task speaks to its agent. It connects to a loopback port, and sends its secret and one request, each as a line. The agent
/// answers with a line: <see cref="Ok"/>, or why it cannot serve the request.
/// </summary>
internal static class HelperProtocol
{
    /// <summary>
    /// The first word of a helper's command. The agent puts its own program in its place, and the second word names the work.
    /// </summary>
    public const string Program = "mesos-volume-helper";

    /// <summary>The task's terminal status carries this file of the sandbox as its data. It has a <see cref="StepResult"/>.</summary>
    public const string ResultFile = "result";

    public const int MaxResultBytes = 256 << 10;

    /// <summary>Is set for a helper that runs as root in a team's user namespace.</summary>
    public const string TeamVariable = "MESOS_IN_TEAM_NAMESPACE";

    public const string PortVariable = "MESOS_STREAM_PORT", SecretVariable = "MESOS_STREAM_SECRET";

    /// <summary>The agent sets this to the ID of its cluster.</summary>
    public const string ClusterVariable = "MESOS_CLUSTER_ID";

    /// <summary>The password whose key is added to the repository, or removed from it.</summary>
    public const string OtherPasswordVariable = "MESOS_OTHER_PASSWORD";

    /// <summary>After the answer, the connection leads to the command line or to the other helper of a move.</summary>
    public const string Stream = "stream";

    /// <summary>A <see cref="StepProgress"/> follows on the same line. The agent sends it to the scheduler.</summary>
    public const string Report = "report ";

    /// <summary>The agent answers once no other container has the helper's volumes.</summary>
    public const string Alone = "alone";

    public const string Ok = "ok";
}
