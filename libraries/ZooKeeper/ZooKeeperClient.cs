namespace MesosOrleans.ZooKeeper;

internal enum CreateMode
{
    Persistent = 0,
    Ephemeral = 1,
    PersistentSequential = 2,
    EphemeralSequential = 3,
}

internal sealed record ZNode(byte[] Data, bool IsEphemeral, int ChildCount);

/// <summary>Reads and changes nodes, for one caller at a time. Every failure is an <see cref="IOException"/>.</summary>
internal sealed class ZooKeeperClient(ZooKeeperUrl url, TimeSpan sessionTimeout) : IAsyncDisposable
{
    private const int CreateOperation = 1, DeleteOperation = 2, GetDataOperation = 4, GetChildrenOperation = 8, MultiOperation = 14;
    private const int NoNode = -101, NoAuth = -102, NodeExists = -110, NotEmpty = -111;
    private const int ReadPermission = 1, AllPermissions = 31, AnyVersion = -1, ErrorResult = -1;

    // A Stat has two transaction IDs, two times and three versions before its owner.
    private const int StatBeforeOwner = (4 * sizeof(long)) + (3 * sizeof(int));

    private readonly ZooKeeperSession _session = new(url, sessionTimeout);

    public TimeSpan SessionTimeout => _session.Timeout;

    /// <summary>The names of a node's children; none if the node is missing.</summary>
    public async Task<List<string>> GetChildren(string path, CancellationToken cancel)
    {
        var (error, body) = await _session.Call(GetChildrenOperation, new JuteWriter().Text(path).Bool(false), cancel);
        var names = new List<string>();
        for (var count = Succeeded(error, path) ? body.Int() : 0; count > 0; count--)
        {
            names.Add(body.Text());
        }

        return names;
    }

    /// <summary>Returns null if the node is missing.</summary>
    public async Task<ZNode?> Get(string path, CancellationToken cancel)
    {
        var (error, body) = await _session.Call(GetDataOperation, new JuteWriter().Text(path).Bool(false), cancel);
        if (!Succeeded(error, path))
        {
            return null;
        }

        var data = body.Buffer();
        body.Take(StatBeforeOwner);
        var (owner, _, children) = (body.Long(), body.Int(), body.Int());
        return new ZNode(data, owner != 0, children);
    }

    /// <summary>Creates a node and its parents where they are missing.</summary>
    public async Task CreatePath(string path, CancellationToken cancel)
    {
        if (path.Length > 0 && await Get(path, cancel) is null)
        {
            await CreatePath(path[..path.LastIndexOf('/')], cancel);
            await Commit([], [(path, [], CreateMode.Persistent)], cancel);
        }
    }

    /// <summary>
    /// Deletes and then creates nodes in one transaction. Returns false, with nothing changed, if a node is missing, exists already or has
    /// children. With a login, anyone may read a new node and only that login may change it, as with the nodes of Mesos.
    /// </summary>
    public async Task<bool> Commit(
        IEnumerable<string> deletes, IEnumerable<(string Path, byte[] Data, CreateMode Mode)> creates, CancellationToken cancel)
    {
        var request = new JuteWriter();
        foreach (var path in deletes)
        {
            request.Int(DeleteOperation).Bool(false).Int(-1).Text(path).Int(AnyVersion);
        }

        foreach (var (path, data, mode) in creates)
        {
            WriteAcl(request.Int(CreateOperation).Bool(false).Int(-1).Text(path).Buffer(data)).Int((int)mode);
        }

        var (error, body) = await _session.Call(MultiOperation, request.Int(-1).Bool(true).Int(-1), cancel);
        // A failed transaction has an error result for each operation, and the first code that is not 0 is the cause.
        while (error == 0 && (body.Int(), body.Bool(), body.Int()) is (ErrorResult, false, _))
        {
            error = body.Int();
        }

        return Succeeded(error, url.Path);
    }

    public ValueTask DisposeAsync() => _session.DisposeAsync();

    private JuteWriter WriteAcl(JuteWriter request) => url.Login is null
        ? request.Int(1).Int(AllPermissions).Text("world").Text("anyone")
        : request.Int(2).Int(ReadPermission).Text("world").Text("anyone").Int(AllPermissions).Text("auth").Text("");

    private static bool Succeeded(int error, string path) => error switch
    {
        0 => true,
        NoNode or NodeExists or NotEmpty => false,
        NoAuth => throw new IOException($"ZooKeeper denies access to {path}; put the USER:PASSWORD that created it in the URL"),
        _ => throw new IOException($"ZooKeeper answers with error {error} for {path}"),
    };
}
