using System.Buffers.Text;

namespace MesosOrleans.Linux;

/// <summary>What the kernel counts for a process in /proc/PID/stat. Times are in clock ticks.</summary>
/// <param name="Pid">Its ID.</param>
/// <param name="Parent">Its parent's.</param>
/// <param name="Session">Its session's.</param>
/// <param name="UserTicks">Of its own.</param>
/// <param name="SystemTicks">Of its own.</param>
/// <param name="ReapedUserTicks">Of descendants that were waited for.</param>
/// <param name="ReapedSystemTicks">Of descendants that were waited for.</param>
/// <param name="StartTime">Since the boot. With the ID, it names a process until the next boot.</param>
/// <param name="ResidentPages">Pages in memory.</param>
internal sealed record ProcessStat(
    int Pid, int Parent, int Session, long UserTicks, long SystemTicks, long ReapedUserTicks, long ReapedSystemTicks, long StartTime,
    long ResidentPages)
{
    // The fields' numbers in proc_pid_stat(5).
    private const int StateField = 3, ParentField = 4, SessionField = 6, UserField = 14, SystemField = 15;
    private const int ReapedUserField = 16, ReapedSystemField = 17, StartField = 22, ResidentField = 24;
    private const int ArgumentsStartField = 48, EnvironmentEndField = 51;

    /// <summary>The process has ended, and its parent has not yet waited for it.</summary>
    public bool IsZombie { get; init; }

    /// <summary>The address of its arguments, or 0 if the reader may not know it.</summary>
    public long ArgumentsStart { get; init; }

    /// <summary>The address behind its variables, which follow the arguments.</summary>
    public long EnvironmentEnd { get; init; }

    /// <summary>Returns null if the text is incomplete.</summary>
    public static ProcessStat? Parse(int pid, ReadOnlySpan<byte> text)
    {
        // The second field is a name in parentheses that may hold any bytes, so fields are counted from the last parenthesis.
        var nameEnd = text.LastIndexOf(") "u8);
        if (nameEnd < 0) return null;

        var rest = text[(nameEnd + 2)..];
        var isZombie = rest.StartsWith("Z"u8);
        Span<long> fields = stackalloc long[EnvironmentEndField + 1];
        fields.Clear();
        var next = StateField;
        while (next < fields.Length && !rest.IsEmpty)
        {
            if (Utf8Parser.TryParse(rest, out long number, out _)) fields[next] = number;
            var space = rest.IndexOf((byte)' ');
            rest = space < 0 ? [] : rest[(space + 1)..];
            next++;
        }

        if (next <= ResidentField) return null;

        return new ProcessStat(
            pid, (int)fields[ParentField], (int)fields[SessionField], fields[UserField], fields[SystemField], fields[ReapedUserField],
            fields[ReapedSystemField], fields[StartField], fields[ResidentField])
        {
            IsZombie = isZombie,
            ArgumentsStart = fields[ArgumentsStartField],
            EnvironmentEnd = fields[EnvironmentEndField],
        };
    }
}
