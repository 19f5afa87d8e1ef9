using System.Collections.Concurrent;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>Parses a CDI file again only if its text has changed, because every launch reads the files. Safe for several threads.</summary>
internal sealed class CdiFileCache
{
    private readonly ConcurrentDictionary<string, (string Text, CdiContent Content)> _files = new();

    public CdiContent Parse(string path, string text)
    {
        if (_files.TryGetValue(path, out var known) && known.Text == text) return known.Content;
        var content = CdiFile.Parse(path, text);
        _files[path] = (text, content);
        return content;
    }
}

/// <summary>A CDI file's kind, the edits for all its devices, and those of each device.</summary>
internal sealed record CdiContent(string Kind, DeviceEdits Shared, List<(string Name, DeviceEdits Edits)> Devices);
