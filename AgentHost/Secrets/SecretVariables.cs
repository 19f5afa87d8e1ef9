using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Secrets;

/// <summary>Replaces references by values, in copies that go straight to a process and are never stored or shown.</summary>
internal static class SecretVariables
{
    public static CommandInfo Resolve(this SecretVault? vault, TaskInfo task, CommandInfo command) => vault is null || task.Secrets is null
        ? command
        : command with
        {
            Environment =
            [
                .. command.Environment.Select(variable => TaskSecrets.Of(variable) is { } reference
                    ? variable with { Secret = new() { Type = SecretType.Value, Value = new([.. vault.Read(task, reference)]) } }
                    : variable),
            ],
        };

    public static HealthCheck Resolve(this SecretVault? vault, TaskInfo task, HealthCheck check) =>
        check.Command is { } command ? check with { Command = vault.Resolve(task, command) } : check;

    public static TaskInfo Resolve(this SecretVault? vault, TaskInfo task) =>
        task is { Secrets: not null, Command: { } command } ? task with { Command = vault.Resolve(task, command) } : task;
}
