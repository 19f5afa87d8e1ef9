using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Slaves;
using MesosOrleans.Wire;

namespace MesosOrleans.MesosAgents;

/// <summary>
/// Writes a launch for a Mesos agent. The codecs write what 0.19 requires, so the bytes are edited where later agents differ: they crash
/// on a resource without its allocation and on a default executor with a command, and take an empty value for a given one.
/// </summary>
internal static class LaunchEncoder
{
    // Field numbers of mesos.proto and messages.proto.
    private const int RunTask = 4, GroupExecutor = 2, Group = 3, GroupTasks = 1, TaskResources = 4, TaskExecutor = 5;
    private const int ExecutorResources = 5, Command = 7, CommandEnvironment = 2, CommandValue = 3, Variables = 1;
    private const int RunFramework = 2, GroupFramework = 1, FrameworkRole = 6;

    public static (string Name, byte[] Body) Encode(AgentCommand.Launch launch, MesosAgentVersion version, string masterPid)
    {
        var (framework, task) = (launch.Framework, launch.Task);
        var role = task.Role ?? framework.AllRoles()[0];
        var hasRoles = version.KnowsMultiRole && (!framework.Roles.IsEmpty || framework.Has(FrameworkCapabilityType.MultiRole));
        var others = framework.Capabilities.RemoveAll(it => it.Type == FrameworkCapabilityType.MultiRole);
        framework = hasRoles
            ? framework with { Roles = framework.AllRoles(), Capabilities = others.Add(new(FrameworkCapabilityType.MultiRole)) }
            : framework with { Role = role, Roles = [], Capabilities = others };

        if (task.Group is null)
        {
            // The agent sends executors' messages to this PID.
            var single = TaskMessages.RunTask.Write(new(framework.Id, framework, masterPid, task));
            return (TaskMessages.RunTask.Name,
                version.CanBeRecalled ? Edit(Edit(single, RunFramework, OfFramework), RunTask, OfTask) : single);
        }

        var group = SlaveMessages.RunTaskGroup.Write(new(framework, task.Executor!, new() { Tasks = [task, .. launch.Others] }));
        group = Edit(group, GroupFramework, OfFramework);
        return (SlaveMessages.RunTaskGroup.Name, Edit(Edit(group, GroupExecutor, OfExecutor), Group, it => Edit(it, GroupTasks, OfTask)));

        // The agent keeps this info. A Mesos master would refuse the agent for a framework that has both forms of roles.
        byte[] OfFramework(byte[] it) => Edit(it, FrameworkRole, name => hasRoles ? null : name);

        byte[] OfTask(byte[] it) => Edit(Edit(Edit(it, TaskResources, Allocate), TaskExecutor, OfExecutor), Command, OfCommand);

        byte[] OfExecutor(byte[] it) => Edit(
            Edit(it, ExecutorResources, Allocate), Command, old => task.Executor!.Type is ExecutorType.Default ? null : OfCommand(old));

        byte[] Allocate(byte[] it) => ResourceMessageCodec.Instance.ToProtobuf(
            ResourceMessageCodec.Instance.FromProtobuf(it, Dialect.V1) with { AllocationInfo = new(role) }, Dialect.V1);
    }

    private static byte[] OfCommand(byte[] command) => Edit(
        Edit(command, CommandValue, value => value is [] ? null : value), CommandEnvironment, all => Edit(all, Variables, OfVariable));

    private static byte[] OfVariable(byte[] bytes) =>
        EnvironmentVariableCodec.Instance.FromProtobuf(bytes, Dialect.V1) is { Secret: not null } secret
            ? EnvironmentVariableCodec.Instance.ToProtobuf(secret, Dialect.V1)
            : bytes;

    /// <summary>Replaces each occurrence of a field, or drops it if the change returns null.</summary>
    private static byte[] Edit(byte[] message, int field, Func<byte[], byte[]?> change)
    {
        using var writer = new ProtobufWriter(Dialect.Libprocess);
        var reader = new ProtobufReader(message, Dialect.Libprocess);
        while (reader.Next() is not 0 and var number)
        {
            if (reader.Type == WireType.Fixed64) writer.Double(number, reader.Double());
            else if (reader.Type != WireType.Length) writer.UInt64(number, reader.UInt64());
            else if (number != field) writer.Bytes(number, reader.Span());
            else if (change(reader.Span().ToArray()) is { } changed) writer.Bytes(number, changed.AsSpan());
        }

        return writer.Written.ToArray();
    }
}
