using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Orleans.Core.Internal;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Placement;

namespace MesosOrleans.Bench.Failover;

/// <summary>In a silo of the bench: tells over HTTP where the grains are, and moves them. <see cref="GrainPlaces"/> asks it.</summary>
internal sealed class GrainPlacesFilter(IGrainFactory grains, IGrainDirectoryCache cache) : IStartupFilter
{
    /// <summary>GET: an object of HTTP ports by grain. POST <c>?grain=ID&amp;port=PORT</c>: moves a grain to the silo with that HTTP port.</summary>
    public const string Path = "/bench/places";

    /// <summary>With the same query: gives this silo's directory cache that place for the grain, without moving the grain.</summary>
    public const string CachePath = "/bench/cached-place";

    private readonly IManagementGrain _management = grains.GetGrain<IManagementGrain>(0);

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Map(Path, places => places.Run(Answer));
        app.Map(CachePath, places => places.Run(context => Cache(context.Request.Query)));
        next(app);
    };

    private async Task Answer(HttpContext context)
    {
        if (HttpMethods.IsPost(context.Request.Method))
        {
            var asked = context.Request.Query;
            await Move(GrainId.Parse(asked["grain"]!), int.Parse(asked["port"]!, CultureInfo.InvariantCulture), context.RequestAborted);
        }
        else
        {
            await context.Response.WriteAsJsonAsync(await Read(), context.RequestAborted);
        }
    }

    private async Task Cache(IQueryCollection asked)
    {
        var port = int.Parse(asked["port"]!, CultureInfo.InvariantCulture);
        var silo = (await Silos()).First(one => one.Value == port).Key;
        cache.AddOrUpdate(new GrainAddress { GrainId = GrainId.Parse(asked["grain"]!), SiloAddress = silo }, 0);
    }

    /// <summary>The silos themselves are asked: what they remember of each other may be old.</summary>
    private async Task<Dictionary<string, int>> Read()
    {
        var (silos, activations) = (await Silos(), await _management.GetDetailedGrainStatistics());
        return activations
            .Where(activation => silos.ContainsKey(activation.SiloAddress))
            .GroupBy(activation => activation.GrainId)
            .ToDictionary(grain => $"{grain.Key}", grain => silos[grain.First().SiloAddress]);
    }

    private async Task Move(GrainId grain, int port, CancellationToken cancel)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, (await Silos()).First(silo => silo.Value == port).Key);
        await grains.GetGrain<IGrainManagementExtension>(grain).MigrateOnIdle(cancel);
        RequestContext.Clear();
    }

    /// <summary>A silo's name in the membership table begins with its HTTP address.</summary>
    private async Task<Dictionary<SiloAddress, int>> Silos() => (await _management.GetDetailedHosts(onlyActive: true)).ToDictionary(
        entry => entry.SiloAddress, entry => IPEndPoint.Parse(entry.SiloName.Split('/')[0]).Port);
}
