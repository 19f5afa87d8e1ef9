using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Http;

/// <summary>All files of a log, held open so that no rotation can change their order or delete one.</summary>
internal sealed class JoinedLog : IDisposable
{
    private readonly List<LogPiece> _newestFirst = [];

    public JoinedLog(SandboxAddress log, CancellationToken cancel = default)
    {
        var files = new LogFiles(log);
        foreach (var piece in files.OpenNewestFirst()) Add(piece);

        IsCut = files.Total is { } total
            ? !Covers(total) || !OldestFirst.All(piece => IsUnchanged(piece, cancel))
            : files.HasUnreadable || files.HasCutMark();
    }

    public IEnumerable<OpenedFile> OldestFirst => Enumerable.Reverse(_newestFirst).Select(piece => piece.Opened);

    /// <summary>Whether the files lack some of the output.</summary>
    public bool IsCut { get; }

    public void Dispose() => CloseFrom(0);

    private static bool IsUnchanged(OpenedFile piece, CancellationToken cancel)
    {
        var file = (int)piece.File!.DangerousGetHandle();
        return LogRecord.GetChecksum(file).Matches(file, cancel);
    }

    private bool Covers(long total)
    {
        var covered = 0L;
        foreach (var piece in Enumerable.Reverse(_newestFirst))
        {
            if (piece.Start is not { } start || start > covered) return false;

            covered = Math.Max(covered, start + piece.Opened.Length);
        }

        return covered >= total;
    }

    /// <summary>A file that comes twice was rotated meanwhile. The files that came in between are newer, and are left out.</summary>
    private void Add(LogPiece piece)
    {
        var identity = FileStatusStore.Of(piece.Opened.File!)?.Identity;
        var earlier = _newestFirst.FindIndex(one => FileStatusStore.Of(one.Opened.File!)?.Identity == identity);
        if (earlier >= 0) CloseFrom(earlier);

        _newestFirst.Add(piece);
    }

    private void CloseFrom(int index)
    {
        foreach (var piece in _newestFirst.Skip(index))
        {
            piece.Opened.File!.Dispose();
        }

        _newestFirst.RemoveRange(index, _newestFirst.Count - index);
    }
}
