using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>Puts the fetcher together.</summary>
internal static class FetcherHosting
{
    /// <exception cref="ContainerizerException">The cache's directory cannot be used.</exception>
    public static IServiceCollection AddFetcher(this IServiceCollection services, FlagValues flags, string workDirectory)
    {
        var settings = SettingsOf(flags, workDirectory);
        try
        {
            if (Directory.Exists(settings.CacheDirectory)) Directory.Delete(settings.CacheDirectory, recursive: true);
            if (settings.CacheSize > 0 && flags.Get(SandboxFlags.FetcherCacheDir) is not null)
                FetcherCache.Prepare(settings.CacheDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ContainerizerException($"--fetcher_cache_dir must be a directory that the agent can write to: {e.Message}", e);
        }

        var cache = FetcherCache.Of(settings, TimeProvider.System);
        if (cache is not null) services.AddSingleton(cache);
        return services
            .AddSingleton(settings with { Environment = ChildEnvironment.Downloader.Read() })
            .AddSingleton(new FetcherMetrics(settings.CacheSize, cache))
            .AddSingleton<IFetcher, FetcherService>();
    }

    public static FetchSettings SettingsOf(FlagValues flags, string workDirectory) => new()
    {
        FrameworksHome = flags.Get(SandboxFlags.FrameworksHome),
        HadoopHome = flags.Get(SandboxFlags.HadoopHome),
        StallTimeout = flags.Get(SandboxFlags.FetcherStallTimeout),
        SizeLimit = flags.Get(SandboxFlags.FetcherSizeLimit),
        CacheSize = flags.Get(SandboxFlags.FetcherCacheSize),

        // Each agent has its own subdirectory, so that emptying the cache deletes nobody else's files.
        CacheDirectory = flags.Get(SandboxFlags.FetcherCacheDir) is { } parent
            ? Path.Combine(Path.GetFullPath(parent), "fetcher-cache-" + FetcherCache.KeyOf(Environment.UserName, workDirectory)[..16])
            : Path.Combine(workDirectory, "fetcher-cache"),
    };
}
