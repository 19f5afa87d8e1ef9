using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

internal static class ExecutorVariables
{
    /// <summary>The variables with which a process commands the agent. Only an executor gets them, and it hands them to no task.</summary>
    public static readonly ImmutableArray<string> MeansOfControl = ["MESOS_EXECUTOR_AUTHENTICATION_TOKEN", "MESOS_EXECUTOR_SOCKET"];
}
