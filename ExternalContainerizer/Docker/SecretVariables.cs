using System.Collections.Immutable;
using System.Text;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// Docker's engine writes a container's variables to its disk. So those with secrets go into a file in memory, which is mounted into the
/// container. This program reads it there, and then becomes the command.
/// </summary>
internal static class SecretVariables
{
    /// <summary><c>variables KEPT PROGRAM ARGUMENTS…</c>, where KEPT names the variables that keep their values, joined by "=".</summary>
    public const string Verb = "variables";

    private const string Target = "/mnt/mesos/variables";

    /// <summary>Moves the variables that the agent has named from a request into the file.</summary>
    public static CreateRequest Withhold(CreateRequest request, ContainerPlan plan)
    {
        var names = Environment.GetEnvironmentVariable(TaskSecrets.NamesVariable)?.Split('=') ?? [];
        var secret = plan.Environment.Where(variable => names.Contains(variable.Key)).Select(one => $"{one.Key}={one.Value}").ToList();
        if (secret.Count == 0 || SecretsDirectory.PathOf("variables") is not { } file) return request;

        // Any user of the container may read the file. Its directory keeps out the users of this machine.
        File.WriteAllText(file, string.Join('\0', secret));
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        return request with
        {
            Entrypoint = [.. Prefix([]), .. request.Entrypoint ?? []],
            Env = [.. request.Env.Except(secret)],
            HostConfig = request.HostConfig with { Mounts = [.. request.HostConfig.Mounts ?? [], new("bind", file, Target, true)] },
        };
    }

    /// <summary>Returns the words that give a further command the secrets of a container's first process.</summary>
    /// <param name="firstProcess">That process's program and arguments.</param>
    /// <param name="own">The command's own variables, as NAME=VALUE, which come first.</param>
    public static ImmutableArray<string> PrefixIn(ImmutableArray<string> firstProcess, IEnumerable<string> own) =>
        firstProcess is [DockerRequest.Entry, Verb, ..] ? Prefix(own.Select(variable => variable.Split('=')[0])) : [];

    /// <summary>Runs inside the container, and returns only if the command cannot start.</summary>
    public static int Run(string kept, ReadOnlySpan<string> command)
    {
        var keptNames = kept.Split('=');
        foreach (var entry in Encoding.UTF8.GetString(File.ReadAllBytes(Target)).Split('\0'))
        {
            if (entry.Split('=', 2) is [var name, var value] && !keptNames.Contains(name)) Launcher.Native.SetVariable(name, value);
        }

        return EnterProgram.Become(command);
    }

    private static ImmutableArray<string> Prefix(IEnumerable<string> kept) => [DockerRequest.Entry, Verb, string.Join('=', kept)];
}
