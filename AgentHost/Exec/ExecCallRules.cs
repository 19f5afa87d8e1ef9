using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>Validates the calls of a session (Mesos 1.11, <c>src/slave/validation.cpp</c>). Null means valid.</summary>
internal static class ExecCallRules
{
    private const int IdLengthMax = 242;

    public static string? ValidateName(string id) =>
        id.Length is 0 or > IdLengthMax || id.Any(c => char.IsControl(c) || c is '.' or ' ' or '/' or '\\')
            ? $"'container_id.value' needs 1 to {IdLengthMax} characters, and no period, space, slash or control character"
            : null;

    public static string? Validate(LaunchSessionCall call)
    {
        if (ValidateName(call.ContainerId.Value) is { } problem) return problem;
        if (call.ContainerId.Parent is null) return "Expecting 'launch_nested_container_session.container_id.parent' to be present";
        if (call.Command is not { Value.Length: > 0 } command) return "Expecting 'command.value' to be present";
        if (!command.Uris.IsEmpty) return "A session cannot fetch 'command.uris'";
        if (command.Environment.Any(variable => variable.Name.Length == 0 || variable.Name.Contains('=', StringComparison.Ordinal)))
            return "A variable's name must not be empty or contain '='";
        if (TaskSecrets.InVariables(command.Environment).Any())
            return "A session cannot name a stored secret; it already has the variables of its task";
        return call.Container is null or
        {
            Type: ContainerType.Mesos, Volumes: [], NetworkInfos: [], RlimitInfo: [], Docker: null, LinuxInfo: null,
            Hostname: null or "", Mesos: null or { Image: null },
        }
            ? null
            : "A session shares its parent's container: 'container' may have only the type MESOS and 'tty_info'";
    }

    /// <summary>Validates an input record after the first.</summary>
    public static string? ValidateInput(AgentCall call, bool hasTerminal)
    {
        if (call is not
            { Type: AgentCallType.AttachContainerInput, AttachContainerInput: { Type: AttachInputType.ProcessIo, ProcessIo: { } io } })
            return "Expecting 'attach_container_input.type' to be PROCESS_IO, with 'process_io'";
        return io switch
        {
            { Type: ProcessIoType.Data, Data.Type: ProcessDataType.Stdin } => null,
            { Type: ProcessIoType.Control, Control.Type: ProcessControlType.Heartbeat } => null,
            { Type: ProcessIoType.Control, Control: { Type: ProcessControlType.TtyInfo, TtyInfo.WindowSize: not null } } =>
                hasTerminal ? null : "Unable to set the window size: the session has no terminal",
            _ => "Expecting 'process_io' to be DATA of type STDIN, a HEARTBEAT, or TTY_INFO with 'window_size'",
        };
    }
}
