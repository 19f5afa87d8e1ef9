using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary><paramref name="Registers"/> has the destination in its low four bits, and the source in the high ones.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct BpfInstruction(byte Code, byte Registers, short Offset, int Value);

/// <summary>
/// A kind of BPF program that the kernel asks about the processes of a cgroup of version 2. A program stays attached until the cgroup is
/// removed, so it outlives the agent. The numbers are those of <c>linux/bpf.h</c>.
/// </summary>
/// <param name="Type">Its <c>bpf_prog_type</c>.</param>
/// <param name="Hook">Its <c>bpf_attach_type</c>.</param>
/// <param name="Replaces">Whether it takes the place of the cgroup's former program, or runs beside it.</param>
internal sealed unsafe record CgroupProgram(uint Type, uint Hook, bool Replaces)
{
    private const int LoadProgram = 5, AttachProgram = 8, TryAgain = 11;
    private const uint AllowMulti = 2;

    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public void Attach(string cgroup, BpfInstruction[] instructions)
    {
        var program = Load(instructions);
        var directory = Native.Open(cgroup, 0);
        try
        {
            var attach = new AttachAttributes((uint)directory, (uint)program, Hook, Replaces ? 0 : AllowMulti);
            if (directory < 0 || Bpf(AttachProgram, &attach, sizeof(AttachAttributes)) != 0) throw Refused($"attach to {cgroup}");
        }
        finally
        {
            Native.close(program);
            if (directory >= 0) Native.close(directory);
        }
    }

    private static IsolatorException Refused(string step) => new(
        $"a BPF program does not {step}: {Marshal.GetLastPInvokeErrorMessage()}; that needs root and a kernel with CONFIG_CGROUP_BPF");

    private static int Bpf(int command, void* attributes, int size) => (int)Native.syscall(
        RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 321,
            Architecture.Arm64 => 280,
            var other => throw new IsolatorException($"BPF programs are not supported on {other}"),
        },
        command, (nint)attributes, size);

    private int Load(BpfInstruction[] instructions)
    {
        fixed (BpfInstruction* code = instructions)
        fixed (byte* license = "Apache-2.0\0"u8)
        {
            var load = new LoadAttributes(Type, (uint)instructions.Length, (ulong)code, (ulong)license, Hook);
            int program;

            // The verifier gives up when any signal arrives.
            do program = Bpf(LoadProgram, &load, sizeof(LoadAttributes));
            while (program < 0 && Native.Errno == TryAgain);
            return program >= 0 ? program : throw Refused("load");
        }
    }

    [StructLayout(LayoutKind.Explicit, Size = 72)]
    private readonly record struct LoadAttributes(
        [field: FieldOffset(0)] uint ProgramType, [field: FieldOffset(4)] uint Count, [field: FieldOffset(8)] ulong Instructions,
        [field: FieldOffset(16)] ulong License, [field: FieldOffset(68)] uint ExpectedHook);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct AttachAttributes(uint Target, uint Program, uint AttachType, uint Flags);
}
