namespace MesosOrleans.Flags;

/// <summary>Finds the variables that look like settings of a silo or agent, and set nothing.</summary>
internal static class UnknownVariables
{
    private const string Prefix = "MESOS_";

    private static readonly string[] NotFlags =
    [
        // An agent sets these for tasks and containerizers, and a silo or agent may run as a task.
        "AGENT_ENDPOINT", "CONTAINERIZER_CALL", "CONTAINERIZER_REPORT", "DIRECTORY", "EXECUTOR_AUTHENTICATION_TOKEN", "EXECUTOR_ID",
        "EXECUTOR_SOCKET", "EXECUTOR_URIS", "FRAMEWORK_ID", "LIBEXEC_DIRECTORY", "NATIVE_JAVA_LIBRARY", "NATIVE_LIBRARY", "SANDBOX",
        "SLAVE_ID", "SLAVE_PID", "SUBSCRIPTION_BACKOFF_MAX", "TASK_ID", "USER", "WORK_DIRECTORY", "ALLOCATION_ROLE",

        // Our own programs and scripts read these.
        "BRANCH", "COMMIT", "EXIT_WITH_STDIN", "HOME", "PASS_TO_TASKS", "PASS_TO_TOOLS", "RECORD_GENERICS", "ROOT", "TAG",
    ];

    /// <param name="set">The program's flags.</param>
    /// <param name="variables">The names in its environment.</param>
    /// <param name="others">Programs that may share the environment. Their variables cause no warning.</param>
    public static IEnumerable<string> Warnings(FlagSet set, IEnumerable<string> variables, params FlagSet[] others)
    {
        foreach (var variable in variables.Order(StringComparer.Ordinal))
        {
            var name = variable[(variable.IndexOf('_', StringComparison.Ordinal) + 1)..];
            if (variable is "LIBPROCESS_IP" or "LIBPROCESS_ADVERTISE_IP" or "LIBPROCESS_ADVERTISE_PORT")
            {
                yield return $"the variable {variable} has no effect; use {Prefix}{name}";
            }
            else if (variable.StartsWith(Prefix, StringComparison.Ordinal) && !NotFlags.Contains(name)
                && !others.Prepend(set).Any(known => known.TryRecognize(name, out _)))
            {
                var near = NearestName.Find(Flag.KeyOf(name), set.Flags.Where(flag => !flag.IsCommandLineOnly).Select(flag => flag.Key));
                yield return $"the variable {variable} is unknown and has no effect"
                    + (near is null ? "" : $"; did you mean {Prefix}{near.ToUpperInvariant()}?");
            }
        }
    }
}
