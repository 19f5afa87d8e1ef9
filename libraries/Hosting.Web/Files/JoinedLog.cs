using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Flags;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Http;

/// <summary>All files of a log, held open so that no rotation can change their order or delete one.</summary>
internal sealed class JoinedLog : IDisposable
{
    private readonly List<OpenedFile> _newestFirst = [];

    public JoinedLog(SandboxAddress log)
    {
        // Files only move to higher numbers, and one number is vacant while they do.
        var vacant = 0;
        for (var age = 0; vacant < 2 && age <= ContainerLogFlags.FilesMax; age++)
        {
            var opened = SandboxFileStore.Open(age == 0 ? log : log with { File = $"{log.File}.{age}" });
            IsCut |= opened.Refusal == FileRefusal.Unreadable;
            vacant = opened.File is null ? vacant + 1 : 0;
            if (opened.File is not null) Add(opened);
        }

        // The writer makes the mark before it deletes a file, so this must come last.
        using var mark = SandboxFileStore.Open(log with { File = log.File + RotatingLog.CutSuffix }).File;
        IsCut |= mark is not null;
    }

    public IEnumerable<OpenedFile> OldestFirst => Enumerable.Reverse(_newestFirst);

    /// <summary>Whether the files lack some of the output.</summary>
    public bool IsCut { get; }

    public void Dispose() => CloseFrom(0);

    /// <summary>A file that comes twice was rotated meanwhile. The files that came in between are newer, and are left out.</summary>
    private void Add(OpenedFile opened)
    {
        var identity = FileStatusStore.Of(opened.File!)?.Identity;
        var earlier = _newestFirst.FindIndex(one => FileStatusStore.Of(one.File!)?.Identity == identity);
        if (earlier >= 0) CloseFrom(earlier);

        _newestFirst.Add(opened);
    }

    private void CloseFrom(int index)
    {
        foreach (var opened in _newestFirst.Skip(index))
        {
            opened.File!.Dispose();
        }

        _newestFirst.RemoveRange(index, _newestFirst.Count - index);
    }
}
