using MesosOrleans.Hosting;

namespace MesosOrleans.Silo.Security;

/// <summary>The keys of secrets, one on each line. The file only grows, because older backups need older keys.</summary>
internal sealed class SecretKeyFile(string path)
{
    private readonly Lock _gate = new();
    private volatile SealingKey[] _keys = [];

    public string Path => path;

    public SealingKey? Last => _keys.LastOrDefault();

    public SealingKey? Find(string id) => Array.Find(_keys, key => key.Id == id);

    public string Missing(string id) => $"{path} on {Environment.MachineName} "
        + (File.Exists(path) ? $"lacks the key {id}, or cannot be read" : $"is missing, and with it the key {id}")
        + "; put back your copy of that file";

    public void Reload()
    {
        lock (_gate)
        {
            try
            {
                _keys = [.. (PrivateFile.ReadOrNull(path) ?? "").Split('\n').Select(SealingKey.Parse).OfType<SealingKey>()];
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Each use of a secret then names the file.
                _keys = [];
            }
        }
    }

    public void Add(SealingKey key)
    {
        lock (_gate)
        {
            Reload();
            if (Find(key.Id) is null) PrivateFile.Write(path, $"{PrivateFile.ReadOrNull(path)?.TrimEnd()}\n{key.Format()}\n".TrimStart());
            Reload();
        }
    }
}
