using MesosOrleans.Web;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace MesosOrleans.Silo.Web;

/// <summary>Endpoints that are mapped at the first <see cref="Load"/>. Routing then rebuilds its table to include them.</summary>
internal sealed class DeferredEndpoints : EndpointDataSource, IEndpointRouteBuilder
{
    private readonly IEndpointRouteBuilder _app;
    private readonly ConfigurationReloadToken _loaded = new();
    private readonly Lazy<Task> _loading;
    private volatile Endpoint[] _endpoints = [];

    public DeferredEndpoints(IEndpointRouteBuilder app, RouteAccess access, Action<IEndpointRouteBuilder> map)
    {
        _app = app;
        _loading = new(() => Task.Run(() =>
        {
            map(this);
            _endpoints = [.. DataSources.SelectMany(source => source.Endpoints).Cast<RouteEndpoint>().Select(one => With(one, access))];
            _loaded.OnReload();
        }));
    }

    public override IReadOnlyList<Endpoint> Endpoints => _endpoints;

    public IServiceProvider ServiceProvider => _app.ServiceProvider;

    public ICollection<EndpointDataSource> DataSources { get; } = [];

    /// <summary>Completes when routing finds the endpoints.</summary>
    public Task Load() => _loading.Value;

    public IApplicationBuilder CreateApplicationBuilder() => _app.CreateApplicationBuilder();

    public override IChangeToken GetChangeToken() => _loaded.HasChanged ? NullChangeToken.Singleton : _loaded;

    // A convention would miss the fallback that the static assets of a build map by themselves.
    private static RouteEndpoint With(RouteEndpoint endpoint, RouteAccess access) =>
        new(endpoint.RequestDelegate!, endpoint.RoutePattern, endpoint.Order, new([.. endpoint.Metadata, access]), endpoint.DisplayName);
}
