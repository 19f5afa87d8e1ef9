using System.Text;
using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>The sandbox's standard error, where the owner of a task looks for what became of its URIs.</summary>
internal sealed class FetchOutputStore(string directory)
{
    private readonly string _path = Path.Combine(directory, SandboxPath.ErrorsName);

    /// <summary>Makes both output files, so that they are there however the fetch ends.</summary>
    /// <exception cref="FetchException">The sandbox's user has put a link there, through which root would write.</exception>
    public void Begin()
    {
        foreach (var name in (string[])[SandboxPath.OutputName, SandboxPath.ErrorsName])
        {
            using var file = OutputFileStore.Append(Path.Combine(directory, name))
                ?? throw new FetchException($"'{name}' in {directory} cannot be written, or is not a regular file");
        }
    }

    public void Say(string line)
    {
        using var file = OutputFileStore.Append(_path);
        if (file is null) return;

        RandomAccess.Write(file, Encoding.UTF8.GetBytes(line + "\n"), RandomAccess.GetLength(file));
    }
}
