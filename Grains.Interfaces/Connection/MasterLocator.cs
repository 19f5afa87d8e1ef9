using MesosOrleans.Flags;
using MesosOrleans.ZooKeeper;

namespace MesosOrleans.Connection;

/// <summary>The value of <c>--master</c>: the addresses of silos, or a ZooKeeper path where they announce themselves.</summary>
internal sealed class MasterLocator
{
    private static readonly TimeSpan SessionTimeout = TimeSpan.FromSeconds(10);

    private readonly ZooKeeperUrl? _zooKeeper;
    private readonly bool _isTls;

    /// <exception cref="FormatException">The text is malformed.</exception>
    public MasterLocator(string text, bool isTls = false)
    {
        ArgumentNullException.ThrowIfNull(text);
        _isTls = isTls;
        _zooKeeper = IsZooKeeper(text) ? ZooKeeperUrl.Parse(text) : null;
        Listed = _zooKeeper is null ? MasterAddress.Parse(text, isTls) : [];
    }

    /// <summary>The kind of a <c>--master</c> flag that keeps its text.</summary>
    public static FlagKind<string> Kind { get; } = new(
        "HOST:PORT", "HOST:PORT of a silo or a zk:// URL, for example 127.0.0.1:5050", Checked, Redacted);

    /// <summary>The addresses that the text itself names.</summary>
    public IReadOnlyList<Uri> Listed { get; }

    public static bool IsZooKeeper(string text) => text.AsSpan().TrimStart().StartsWith(ZooKeeperUrl.Scheme, StringComparison.Ordinal);

    /// <summary>The text without a password.</summary>
    public static string Redacted(string text) => IsZooKeeper(text) ? ZooKeeperUrl.Parse(text).ToString() : text;

    /// <exception cref="MasterUnreachableException">ZooKeeper does not answer, or names no master.</exception>
    public Task<IReadOnlyList<Uri>> Resolve(CancellationToken cancel) =>
        _zooKeeper is null ? Task.FromResult(Listed) : Read(_zooKeeper, cancel);

    private static string Checked(string text)
    {
        _ = new MasterLocator(text);
        return text;
    }

    private async Task<IReadOnlyList<Uri>> Read(ZooKeeperUrl url, CancellationToken cancel)
    {
        try
        {
            await using var client = new ZooKeeperClient(url, SessionTimeout);
            var addresses = (await MasterNode.ReadAll(client, url.Path, cancel)).Select(node => node.Address).OfType<string>().Distinct();
            return string.Join(',', addresses) is { Length: > 0 } list
                ? MasterAddress.Parse(list, _isTls)
                : throw new IOException("no master is announced there; start the silos with this URL as --zk");
        }
        catch (IOException e)
        {
            throw new MasterUnreachableException(
                [.. url.Servers.Select(server => new Uri($"zk://{server.Host}:{server.Port}"))], new IOException($"{url}: {e.Message}", e));
        }
    }
}
