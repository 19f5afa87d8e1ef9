using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>The arguments and variables that /proc shows for this process.</summary>
internal static unsafe class OwnCommandLine
{
    /// <summary>Leaves only the program's name, because a reader would take the rest for the arguments of a later command.</summary>
    public static void Blank()
    {
        if (ProcessStatStore.Read(Native.getpid()) is not { ArgumentsStart: > 0 } own || own.EnvironmentEnd <= own.ArgumentsStart) return;

        var words = new Span<byte>((void*)own.ArgumentsStart, (int)(own.EnvironmentEnd - own.ArgumentsStart));
        words[words.IndexOf((byte)0)..].Clear();
    }
}
