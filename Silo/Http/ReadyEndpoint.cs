using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.Security;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http;

/// <summary><c>/master/ready</c>: whether this silo can serve. <c>/master/health</c> only says that it is alive.</summary>
internal static class ReadyEndpoint
{
    private const string Path = "/master/ready";

    public static void MapReady(this WebApplication app)
    {
        var probes = Probes(app.Services).ToList();
        app.Map(Path, async (HttpContext http, IHostApplicationLifetime lifetime) => await Answer(http, await Problems(lifetime, probes)))
            .WithAccess(RouteAccess.Public)
            .WithHelp(Path, "200 while this silo can serve, whether it leads or not; otherwise 503 with one reason on each line.");
    }

    /// <summary>Answers 200 if there are no reasons, and otherwise 503 with them.</summary>
    public static Task Answer(HttpContext http, params string[] reasons)
    {
        http.Response.Headers.CacheControl = "no-store";
        if (reasons.Length == 0)
        {
            return Task.CompletedTask;
        }

        http.Response.Headers.RetryAfter = "1";
        return TypedResults.Text(string.Join('\n', reasons) + "\n", statusCode: StatusCodes.Status503ServiceUnavailable).ExecuteAsync(http);
    }

    private static async Task<string[]> Problems(IHostApplicationLifetime lifetime, List<ReadinessProbe> probes) =>
        lifetime.ApplicationStopping.IsCancellationRequested ? ["the silo is stopping"]
        : !lifetime.ApplicationStarted.IsCancellationRequested ? [StartupServer.Reason]
        : [.. (await Task.WhenAll(probes.Select(probe => probe.GetProblem()))).OfType<string>()];

    private static IEnumerable<ReadinessProbe> Probes(IServiceProvider services)
    {
        var (time, log) = (services.GetRequiredService<TimeProvider>(), services.GetRequiredService<ILogger<ReadinessProbe>>());
        if (services.GetRequiredService<FlagValues>().IsGiven(SiloFlags.ClusterDatabase))
        {
            yield return new ReadinessProbe(
                () => CheckDatabase(services.GetRequiredService<IMembershipTable>()), "the cluster database does not answer", time, log);
        }

        if (services.GetService<SiloIdentity>() is { } identity)
        {
            yield return new ReadinessProbe(
                () => Task.FromResult(identity.LacksKey ? SiloIdentity.StaleFolder : null), SiloIdentity.StaleFolder, time, log);
        }

        yield return new ReadinessProbe(
            () => CheckRegistrar(services.GetRequiredService<IGrainFactory>().Registrar()),
            "the registrar does not answer: it has not recovered yet, or its log has no quorum", time, log);
    }

    private static async Task<string?> CheckDatabase(IMembershipTable table)
    {
        // The read is not cancelled: Npgsql would block a thread to tell a server that hangs.
        await table.ReadAllAsync(CancellationToken.None);
        return null;
    }

    private static async Task<string?> CheckRegistrar(IRegistrarGrain registrar)
    {
        // A read that finds no quorum ends the registrar's activation, so none is made when the outcome is known.
        if (await registrar.Trouble() is { } trouble)
        {
            return $"the log has no quorum: {trouble}";
        }

        await registrar.Read(brief: true);
        return null;
    }
}
