using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>Denies devices on cgroups v2, which has no control files for that: the kernel asks a program at each open and mknod.</summary>
internal static class DeviceFilter
{
    private const uint ProgramTypeDevice = 15, AttachTypeDevice = 6;
    private const int BlockDevice = 1, CharacterDevice = 2;

    private const byte LoadWord = 0x61, And = 0x57, JumpIfNotEqual = 0x55, Move = 0xB7, Exit = 0x95;
    private const byte Result = 0, Context = 1, Type = 2, Major = 3, Minor = 4;

    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public static void Deny(string cgroup, ImmutableArray<DeviceNode> nodes)
    {
        if (!nodes.IsEmpty) new CgroupProgram(ProgramTypeDevice, AttachTypeDevice, Replaces: false).Attach(cgroup, Compile(nodes));
    }

    /// <summary>The program gets the access and type, the major and the minor number, and returns 0 to deny.</summary>
    private static BpfInstruction[] Compile(ImmutableArray<DeviceNode> nodes) =>
    [
        new(LoadWord, Type | (Context << 4), 0, 0), new(And, Type, 0, 0xFFFF),
        new(LoadWord, Major | (Context << 4), 4, 0), new(LoadWord, Minor | (Context << 4), 8, 0),
        .. nodes.SelectMany(node => new BpfInstruction[]
        {
            new(JumpIfNotEqual, Type, 4, node.IsBlock ? BlockDevice : CharacterDevice),
            new(JumpIfNotEqual, Major, 3, (int)node.Major), new(JumpIfNotEqual, Minor, 2, (int)node.Minor),
            new(Move, Result, 0, 0), new(Exit, 0, 0, 0),
        }),
        new(Move, Result, 0, 1), new(Exit, 0, 0, 0),
    ];
}
