using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Agent.Fetcher;

public sealed class FetcherCacheTests : FetchScene
{
    private readonly HttpFileServer _server = new();
    private readonly FetcherCache _cache;
    private readonly FetcherMetrics _metrics;
    private FetchSettings _settings;

    public FetcherCacheTests()
    {
        _settings = new FetchSettings { CacheDirectory = $"{Folder}/cache", CacheSize = 1000 };
        _cache = FetcherCache.Of(_settings, Time)!;
        _metrics = new FetcherMetrics(_settings.CacheSize, _cache);
        foreach (var name in "abc") _server.Put($"/{name}", new byte[400]);
    }

    private string Downloads => string.Join(' ', _server.Requests.Select(head => head.Split(' ')[1][1..]));

    [Fact]
    public async Task Concurrent_fetches_share_one_download()
    {
        var sandboxes = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => Get(Cached("a"))));

        Assert.Equal("a", Downloads);
        Assert.All(sandboxes, sandbox => Assert.Equal(new byte[400], File.ReadAllBytes($"{sandbox}/a")));
    }

    [Fact]
    public async Task Another_user_and_a_uri_without_cache_download_again()
    {
        await Get(Cached("a"));
        await Get(Cached("a"), Nobody);
        await Get(Cached("a"), Nobody);
        await Get(Cached("a") with { Cache = false });

        Assert.Equal("a a a", Downloads);
    }

    [Fact]
    public async Task A_task_changes_only_its_own_copy()
    {
        for (var i = 0; i < 2; i++)
        {
            var sandbox = await Get(Cached("a") with { Executable = true, OutputFile = "bin/run" });
            Assert.Equal((UnixFileMode)0x1ED, File.GetUnixFileMode($"{sandbox}/bin/run"));
            File.WriteAllText($"{sandbox}/bin/run", "changed");
        }

        var file = new FileInfo($"{await Get(Cached("a"))}/a");
        Assert.Equal(("a", 400L, (UnixFileMode)0x1A4), (Downloads, file.Length, file.UnixFileMode));
    }

    [Fact]
    public async Task The_least_recently_used_entry_is_evicted_and_the_metrics_follow()
    {
        foreach (var name in "abacab") await Get(Cached($"{name}"));
        await Assert.ThrowsAsync<FetchException>(() => Get(Cached("missing")));

        Assert.Equal("a b c b missing", Downloads);
        Assert.Equal((800L, 6L, 1L), (_metrics.CacheUsed, _metrics.Succeeded, _metrics.Failed));
    }

    [Fact]
    public async Task A_file_that_does_not_fit_beside_an_entry_in_use_evicts_nothing()
    {
        _server.Put("/large", new byte[700]);
        await Get(Cached("a"));
        await Get(Cached("b"));
        await using var inUse = (await _cache.Find(KeyOf("a"), () => { }, Cancel)).Entry;

        var sandbox = await Get(Cached("large"));

        Assert.Equal((700L, 800L), (new FileInfo($"{sandbox}/large").Length, _cache.UsedBytes));
        Assert.Contains("no room", File.ReadAllText($"{sandbox}/stderr"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_fetch_downloads_the_file_itself_if_the_download_it_waits_for_ends_without_one()
    {
        var (_, held) = await _cache.Find(KeyOf("a"), () => { }, Cancel);
        var waiting = Get(Cached("a"));
        await held!.DisposeAsync();

        Assert.Contains("Waiting for another", File.ReadAllText($"{await waiting}/stderr"), StringComparison.Ordinal);
        Assert.Equal(("a", 400L), (Downloads, _cache.UsedBytes));
    }

    [Fact]
    public async Task A_damaged_archive_is_not_kept_and_a_sound_one_leaves_only_its_content()
    {
        Shell($"cd {Folder}; echo x > f; tar -czf a.tgz f");
        var archive = File.ReadAllBytes($"{Folder}/a.tgz");
        _server.Put("/a.tgz", archive[..^3]);
        await Assert.ThrowsAsync<FetchException>(() => Get(Cached("a.tgz")));
        _server.Put("/a.tgz", archive);

        for (var i = 0; i < 2; i++)
            Assert.Equal(["f", "stderr", "stdout"], Directory.GetFiles(await Get(Cached("a.tgz"))).Select(Path.GetFileName).Order());
        Assert.Equal("a.tgz a.tgz", Downloads);
    }

    [Theory, InlineData(0, "700", "--fetcher_cache_size is 0"), InlineData(399, "700", "no room"), InlineData(1000, "777", "mode 0700")]
    public async Task A_cache_that_cannot_be_used_is_bypassed_with_the_reason(long size, string mode, string reason)
    {
        Shell($"mkdir -m {mode} {Folder}/cache");
        _settings = _settings with { CacheSize = size };

        var sandbox = await Get(Cached("a"));

        Assert.Equal((400L, 0L), (new FileInfo($"{sandbox}/a").Length, _cache.UsedBytes));
        Assert.Contains(reason, File.ReadAllText($"{sandbox}/stderr"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_agent_that_starts_empties_only_its_own_cache()
    {
        var flags = AgentFlags.Set.Parse(["--master=localhost:5050", $"--fetcher_cache_dir={Folder}"]);
        _settings = FetcherHosting.SettingsOf(flags, $"{Folder}/one");
        var sandbox = await Get(Cached("a"));

        new ServiceCollection().AddFetcher(flags, $"{Folder}/other");
        Assert.Equal(400, FetcherCache.Of(_settings, Time)!.UsedBytes);
        new ServiceCollection().AddFetcher(flags, $"{Folder}/one");
        Assert.Equal(0, FetcherCache.Of(_settings, Time)!.UsedBytes);
        Assert.True(File.Exists($"{sandbox}/a"));
    }

    protected override void Dispose(bool isDisposing)
    {
        _server.Dispose();
        base.Dispose(isDisposing);
    }

    private CommandUri Cached(string name) => new() { Value = $"http://{_server.Address}/{name}", Cache = true };

    private string KeyOf(string name) => FetcherCache.KeyOf(Environment.UserName, Cached(name).Value);

    /// <summary>Fetches into a new sandbox with a new fetcher, as a <c>mesos-fetcher</c> process does.</summary>
    private async Task<string> Get(CommandUri uri, UserAccount? account = null)
    {
        Time.Advance(TimeSpan.FromSeconds(1));
        var sandbox = Directory.CreateDirectory($"{Folder}/{Guid.NewGuid()}").FullName;
        using var fetcher = new FetcherService(_settings, new TaskLauncherClient(NullLogger<TaskLauncherClient>.Instance), Time, _metrics);
        await fetcher.Fetch(new FetchRequest { Uris = [uri], Directory = sandbox, Account = account }, Cancel);
        return sandbox;
    }
}
