using System.Globalization;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Reads a signal as STOPSIGNAL writes it. Runtimes do not know the names of real-time signals, which systemd uses.</summary>
internal static class StopSignal
{
    private const int RealTimeMin = 34, RealTimeMax = 64;

    private const string Names =
        "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM "
        + "PROF WINCH IO PWR SYS";

    public static int Parse(string text)
    {
        var name = text.ToUpperInvariant();
        if (name.StartsWith("SIG", StringComparison.Ordinal)) name = name[3..];
        var number = name.StartsWith("RTMIN", StringComparison.Ordinal) ? RealTimeMin + Number(name[5..])
            : name.StartsWith("RTMAX", StringComparison.Ordinal) ? RealTimeMax + Number(name[5..])
            : Number(name) ?? Array.IndexOf(Names.Split(' '), name) + 1;
        return number is > 0 and <= RealTimeMax
            ? number.Value
            : throw new ContainerizerException($"stop signal '{text}': expected a name such as SIGQUIT, or a number up to {RealTimeMax}");
    }

    private static int? Number(string text) =>
        text.Length == 0 ? 0 : int.TryParse(text, CultureInfo.InvariantCulture, out var n) ? n : null;
}
