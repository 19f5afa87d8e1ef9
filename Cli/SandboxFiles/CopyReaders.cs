namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>
/// The reader of each copy's log, by task ID. A reader ends when its copy leaves the service's list. After a restore a running copy can
/// leave that list and return, and it then needs a reader again.
/// </summary>
internal sealed class CopyReaders
{
    private readonly Dictionary<string, Task> _readers = [];
    private readonly HashSet<string> _unlisted = [];

    public bool Has(string copy) => _readers.ContainsKey(copy);

    public void Add(string copy, Task reader) => _readers[copy] = reader;

    /// <summary>Forgets the ended readers of copies that are listed again.</summary>
    public void Observe(IReadOnlySet<string> live)
    {
        _unlisted.UnionWith(_readers.Keys.Where(copy => !live.Contains(copy)));
        foreach (var copy in live.Where(_unlisted.Contains))
        {
            if (_readers[copy].IsCompletedSuccessfully)
            {
                _readers.Remove(copy);
                _unlisted.Remove(copy);
            }
        }
    }

    public Task WhenAll() => Task.WhenAll(_readers.Values);
}
