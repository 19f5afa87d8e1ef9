using System.Collections.Immutable;
using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>
/// Denies devices on cgroups v2, which has no control files for that: the kernel asks a BPF program at each open and mknod. The program
/// stays attached until the cgroup is removed, so it outlives the agent. The constants are those of <c>linux/bpf.h</c>.
/// </summary>
internal static unsafe class DeviceFilter
{
    private const int LoadProgram = 5, AttachProgram = 8, TryAgain = 11;
    private const uint ProgramTypeDevice = 15, AttachTypeDevice = 6, AllowMulti = 2;
    private const int BlockDevice = 1, CharacterDevice = 2;
    private const byte LoadWord = 0x61, And = 0x57, JumpIfNotEqual = 0x55, Move = 0xB7, Exit = 0x95;
    private const byte Result = 0, Context = 1, Type = 2, Major = 3, Minor = 4;

    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public static void Deny(string cgroup, ImmutableArray<DeviceNode> nodes)
    {
        if (nodes.IsEmpty) return;
        var program = Load(Compile(nodes));
        var directory = Native.Open(cgroup, 0);
        try
        {
            var attach = new AttachAttributes((uint)directory, (uint)program, AttachTypeDevice, AllowMulti);
            if (directory < 0 || Bpf(AttachProgram, &attach, sizeof(AttachAttributes)) != 0) throw Refused($"attach to {cgroup}");
        }
        finally
        {
            Native.close(program);
            if (directory >= 0) Native.close(directory);
        }
    }

    /// <summary>The program gets the access and type, the major and the minor number, and returns 0 to deny.</summary>
    private static Instruction[] Compile(ImmutableArray<DeviceNode> nodes) =>
    [
        new(LoadWord, Type | (Context << 4), 0, 0), new(And, Type, 0, 0xFFFF),
        new(LoadWord, Major | (Context << 4), 4, 0), new(LoadWord, Minor | (Context << 4), 8, 0),
        .. nodes.SelectMany(node => new Instruction[]
        {
            new(JumpIfNotEqual, Type, 4, node.IsBlock ? BlockDevice : CharacterDevice),
            new(JumpIfNotEqual, Major, 3, (int)node.Major), new(JumpIfNotEqual, Minor, 2, (int)node.Minor),
            new(Move, Result, 0, 0), new(Exit, 0, 0, 0),
        }),
        new(Move, Result, 0, 1), new(Exit, 0, 0, 0),
    ];

    private static int Load(Instruction[] instructions)
    {
        fixed (Instruction* code = instructions)
        fixed (byte* license = "Apache-2.0\0"u8)
        {
            var load = new LoadAttributes(ProgramTypeDevice, (uint)instructions.Length, (ulong)code, (ulong)license);
            int program;

            // The verifier gives up when any signal arrives.
            do program = Bpf(LoadProgram, &load, sizeof(LoadAttributes));
            while (program < 0 && Native.Errno == TryAgain);
            return program >= 0 ? program : throw Refused("load");
        }
    }

    private static IsolatorException Refused(string step) => new(
        $"the BPF program that denies other tasks' GPUs does not {step}: {Marshal.GetLastPInvokeErrorMessage()}; "
        + "gpu/nvidia on cgroups v2 needs root and a kernel with CONFIG_CGROUP_BPF");

    private static int Bpf(int command, void* attributes, int size) => (int)Native.syscall(
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 321,
            Architecture.Arm64 => 280,
            var other => throw new IsolatorException($"gpu/nvidia does not support cgroups v2 on {other}"),
        },
        command, (nint)attributes, size);

    /// <summary><paramref name="Registers"/> has the destination in its low four bits, and the source in the high ones.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(byte Code, byte Registers, short Offset, int Value);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct LoadAttributes(uint ProgramType, uint Count, ulong Instructions, ulong License);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct AttachAttributes(uint Target, uint Program, uint AttachType, uint Flags);
}
