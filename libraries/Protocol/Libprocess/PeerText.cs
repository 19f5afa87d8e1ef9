namespace MesosOrleans.Protocol.Libprocess;

internal static class PeerText
{
    private const int MaxLength = 600;

    /// <summary>Makes a text that quotes a peer's input fit for a log line.</summary>
    public static string OneLine(string text) => string.Concat(text.Take(MaxLength).Select(c => char.IsControl(c) ? ' ' : c));
}
