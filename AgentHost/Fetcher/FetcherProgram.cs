using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// The fetcher as a program, <c>mesos-fetcher</c>, for containerizer programs (section 17 of the rules): told by its environment alone what to fetch and where to. It tells in the sandbox's <c>stderr</c> what it does, and
/// on its own standard error why it fails.
/// </summary>
internal static class FetcherProgram
{
    /// <summary>The word that makes the agent's program this one.</summary>
    public const string Word = "fetch";

    /// <summary>The number of a user that the cluster has made, which the machine cannot look up.</summary>
    public const string UserId = "MESOS_FETCHER_USER_ID";

    private const int Failed = 1;
    private const string CacheDirectory = "MESOS_FETCHER_CACHE_PATH", CacheSize = "MESOS_FETCHER_CACHE_BYTES";
    private const string SizeLimit = "MESOS_FETCHER_LIMIT_BYTES", StallTimeout = "MESOS_FETCHER_STALL_MS";

    private static readonly FetchSettings Defaults = new();

    /// <summary>The variables that pass the agent's <c>--fetcher_*</c> flags to this program.</summary>
    public static ImmutableDictionary<string, string> VariablesOf(FetchSettings settings) => ImmutableDictionary<string, string>.Empty
        .Add(CacheDirectory, settings.CacheDirectory)
        .Add(CacheSize, $"{settings.CacheSize}")
        .Add(SizeLimit, $"{settings.SizeLimit}")
        .Add(StallTimeout, $"{(long)settings.StallTimeout.TotalMilliseconds}");

    /// <returns>The exit code.</returns>
    public static async Task<int> Run()
    {
        try
        {
            ChildEnvironment.AdoptProxies();
            var uris = ReadUris();
            var directory = Path.GetFullPath(Required("MESOS_WORK_DIRECTORY"));
            var launcher = new TaskLauncherClient(NullLogger<TaskLauncherClient>.Instance);
            using var fetcher = new FetcherService(SettingsOf(), launcher, TimeProvider.System);
            var user = Environment.GetEnvironmentVariable("MESOS_USER");
            if (string.IsNullOrEmpty(user) || user == Environment.UserName) user = null;

            var account = user is not null && Number(UserId) is { } id
                ? ContainerUserClient.OfCluster(user, (uint)id)
                : ContainerUserClient.Account(user);
            await fetcher.Fetch(new FetchRequest { Uris = uris, Directory = directory, Account = account }, CancellationToken.None);
            return 0;
        }
        catch (Exception e) when (e is FetchException or ContainerizerException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync($"mesos-fetcher: {e.Message}");
            return Failed;
        }
    }

    private static ImmutableArray<CommandUri> ReadUris()
    {
        try
        {
            return Environment.GetEnvironmentVariable(FetcherUris.Variable) is { Length: > 0 } json
                ? FetcherUris.Parse(json)
                : FetchUriList.Parse(Required(FetchUriList.Variable));
        }
        catch (Exception e) when (e is JsonException or MessageException)
        {
            throw new FetchException($"{FetcherUris.Variable} must be a CommandInfo in JSON: {e.Message}", e);
        }
    }

    private static long? Number(string name) => Environment.GetEnvironmentVariable(name) switch
    {
        null => null,
        var text when long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) => number,
        var text => throw new FetchException($"{name} is '{text}': expected a whole number"),
    };

    private static FetchSettings SettingsOf() => new()
    {
        CacheDirectory = Environment.GetEnvironmentVariable(CacheDirectory) ?? "",
        CacheSize = Number(CacheSize) ?? 0,
        SizeLimit = Number(SizeLimit) ?? Defaults.SizeLimit,
        StallTimeout = Number(StallTimeout) is { } milliseconds ? TimeSpan.FromMilliseconds(milliseconds) : Defaults.StallTimeout,
        FrameworksHome = Environment.GetEnvironmentVariable("MESOS_FRAMEWORKS_HOME") ?? "",
        HadoopHome = Environment.GetEnvironmentVariable("HADOOP_HOME") ?? "",
        Environment = ChildEnvironment.Downloader.Read(),
    };

    private static string Required(string name) => Environment.GetEnvironmentVariable(name)
        ?? throw new FetchException($"{name} is not set; mesos-fetcher needs MESOS_EXECUTOR_URIS and MESOS_WORK_DIRECTORY, "
            + "and also reads MESOS_USER, MESOS_FRAMEWORKS_HOME and HADOOP_HOME");
}
