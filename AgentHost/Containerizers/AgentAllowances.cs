using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.External;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>Finds the privileges that an agent allows to every task, so that the masters can judge work before it arrives.</summary>
internal static class AgentAllowances
{
    private const string ProgramVariable = "CONTAINERIZER_DOCKER_ALLOWED_PARAMETERS";

    /// <exception cref="ContainerizerException">The flag names an unknown privilege.</exception>
    public static AgentAllowance Of(FlagValues flags, bool hasProgram)
    {
        var command = flags.Get(ContainerizerFlags.ContainerizerPath);
        var isForeign = hasProgram && !BundledContainerizer.IsNamedBy(command);
        var hasEngine = flags.Get(ContainerizerFlags.Containerizers)?.Contains(ContainerizerPlan.Docker) == true;
        var runsOci = flags.Get(ImageFlags.Providers) is not null && !hasEngine && !isForeign;
        var privileges = PrivilegesOf(flags, command);
        return new(runsOci ? privileges.Add(Privileges.UserNamespace) : privileges, isForeign);
    }

    private static ImmutableArray<string> PrivilegesOf(FlagValues flags, string? command)
    {
        // Such an agent runs every task as its own user, to whom the gate refuses no privilege.
        if (!flags.Get(AgentFlags.SwitchUser) || !Environment.IsPrivilegedProcess) return Privileges.Names;

        // The bundled program has its own copy of the flag then, and applies it itself.
        var name = DockerFlags.AllowedParameters.Name;
        if (command?.Contains(name, StringComparison.Ordinal) == true) return Privileges.Names;

        try
        {
            return Privileges.Parse(flags.Get(DockerFlags.AllowedParameters) ?? Environment.GetEnvironmentVariable(ProgramVariable) ?? "");
        }
        catch (FormatException e)
        {
            throw new ContainerizerException($"--{name}: {e.Message}", e);
        }
    }
}
