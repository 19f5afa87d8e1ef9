using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.FileTrees;

/// <summary>A call of fallocate(2) that waits for an answer. It has the layout of <c>struct seccomp_notif</c>.</summary>
[StructLayout(LayoutKind.Explicit, Size = 80)]
internal readonly struct AllocationCall
{
    [FieldOffset(0)] public readonly ulong Id;
    [FieldOffset(8)] public readonly int Thread;
    [FieldOffset(32)] public readonly int Descriptor;
    [FieldOffset(48)] public readonly long Offset;
    [FieldOffset(56)] public readonly long Length;
}

/// <summary>Makes large calls of fallocate(2) wait for a listener's consent, with seccomp_unotify(2).</summary>
internal static unsafe class AllocationCalls
{
    private const int SetFilter = 1, NoSpace = 28;

    /// <summary>Without the first, some kernels slow the tasks down. With the last, no signal interrupts a received call.</summary>
    private const int AllowsSpeculation = 4, NewListener = 8, WaitsKillable = 32;

    private const uint ReceiveRequest = 0xC0502100, SendRequest = 0xC0182101, GoesOn = 1;
    private const ushort Load = 0x20, IfEqual = 0x15, IfGreater = 0x25, IfAnyBit = 0x45, Return = 0x06;
    private const uint NumberAt = 0, ArchitectureAt = 4, ModeAt = 24, LengthAt = 40, LengthsTopAt = 44;
    private const uint Notify = 0x7FC00000, Allow = 0x7FFF0000;

    /// <summary>These modes punch a hole, remove a range or insert a hole.</summary>
    private const uint ModesWithoutBlocks = 0x02 | 0x08 | 0x20;

    /// <summary>Databases grow their files in such steps. These pass unasked, so that no signal or lost listener fails them.</summary>
    private const uint MaxUnaskedBytes = 1 << 20;

    /// <summary>
    /// Returns the listener for this thread and all that it starts from now on, or -1. Their calls fail with ENOSYS once it is closed.
    /// </summary>
    public static int Listen() => RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => Listen(architecture: 0xC000003E, fallocate: 285, seccomp: 317),
        Architecture.Arm64 => Listen(architecture: 0xC00000B7, fallocate: 47, seccomp: 277),
        _ => -1,
    };

    /// <summary>Returns null if the caller has gone meanwhile.</summary>
    public static AllocationCall? Receive(int listener)
    {
        AllocationCall call = default;
        return Native.ioctl(listener, ReceiveRequest, &call) == 0 ? call : null;
    }

    /// <summary>Lets the kernel carry out the call, or fails it with ENOSPC.</summary>
    public static void Answer(int listener, AllocationCall call, bool isAllowed)
    {
        var response = new Response(call.Id, Value: 0, Error: isAllowed ? 0 : -NoSpace, Flags: isAllowed ? GoesOn : 0);
        _ = Native.ioctl(listener, SendRequest, &response);
    }

    private static int Listen(uint architecture, uint fallocate, int seccomp)
    {
        const int count = 12;
        var steps = stackalloc Instruction[count]
        {
            new(Load, 0, 0, ArchitectureAt),
            new(IfEqual, 0, 9, architecture),
            new(Load, 0, 0, NumberAt),
            new(IfEqual, 0, 7, fallocate),
            new(Load, 0, 0, ModeAt),
            new(IfAnyBit, 5, 0, ModesWithoutBlocks),
            new(Load, 0, 0, LengthsTopAt),
            new(IfEqual, 0, 2, 0),
            new(Load, 0, 0, LengthAt),
            new(IfGreater, 0, 1, MaxUnaskedBytes),
            new(Return, 0, 0, Notify),
            new(Return, 0, 0, Allow),
        };
        var program = new Filter(count, (nint)steps);
        return (int)Native.syscall(seccomp, SetFilter, AllowsSpeculation | NewListener | WaitsKillable, (nint)(&program));
    }

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte SkipIfTrue, byte SkipIfFalse, uint Value);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Filter(ushort Length, nint Instructions);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Response(ulong Id, long Value, int Error, uint Flags);
}
