using MesosOrleans.Silo.Gateway;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;
using Polly;
using Polly.Registry;
using Polly.Timeout;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>Before the pipeline that Orleans itself registers.</summary>
public sealed class PlacementPipelinesTests : IDisposable
{
    private const int Retries = 2;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private static readonly Outcome<SiloAddress> Here = Outcome.FromResult(SiloAddress.Zero);
    private static readonly Outcome<SiloAddress> Unreachable = Outcome.FromException<SiloAddress>(new TimeoutException("the directory does not answer"));

    private readonly FakeTimeProvider _time = new();
    private readonly IHost _silo;
    private int _attempts;
    private bool _wasLimited;

    public PlacementPipelinesTests() => _silo = new HostBuilder()
        .UseOrleans(silo => silo.UseLocalhostClustering().Configure<SiloMessagingOptions>(options =>
            (options.PlacementTimeout, options.PlacementMaxRetries, options.PlacementRetryBaseDelay) = (Limit, Retries, TimeSpan.Zero)))
        .ConfigureServices(services => services.AddSingleton<TimeProvider>(_time))
        .Build();

    public void Dispose() => _silo.Dispose();

    [Fact]
    public async Task A_place_that_is_known_at_once_is_found_without_a_time_limit()
    {
        Assert.Equal(SiloAddress.Zero, (await Place(() => new(Here))).Result);
        Assert.Equal((1, false), (_attempts, _wasLimited));
    }

    [Fact]
    public async Task An_attempt_that_waits_is_not_made_again()
    {
        var answer = new TaskCompletionSource<Outcome<SiloAddress>>();
        var placing = Place(() => new(answer.Task));
        answer.SetResult(Here);

        Assert.Equal((SiloAddress.Zero, 1), ((await placing).Result, _attempts));
    }

    [Fact]
    public async Task An_attempt_that_never_ends_is_given_up_at_the_time_limit()
    {
        var placing = Place(() => new(new TaskCompletionSource<Outcome<SiloAddress>>().Task));
        _time.Advance(Limit);

        await Eventually.Holds("it is given up", () => placing.IsCompleted);
        Assert.IsType<TimeoutRejectedException>((await placing).Exception);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_first_attempt_that_fails_is_followed_by_as_many_as_Orleans_allows(bool failsLater)
    {
        var first = new TaskCompletionSource<Outcome<SiloAddress>>();
        var placing = Place(() => failsLater && _attempts == 1 ? new(first.Task) : new(Unreachable));
        first.SetResult(Unreachable);

        Assert.Same(Unreachable.Exception, (await placing).Exception);
        Assert.Equal((1 + Retries, true), (_attempts, _wasLimited));
    }

    private Task<Outcome<SiloAddress>> Place(Func<ValueTask<Outcome<SiloAddress>>> attempt) =>
        new PlacementPipelines(_silo.Services.GetRequiredService<ResiliencePipelineRegistry<string>>()).GetPipeline<SiloAddress>(PlacementPipelines.Key).ExecuteOutcomeAsync(
            (context, _) =>
            {
                (_attempts, _wasLimited) = (_attempts + 1, context.CancellationToken.CanBeCanceled);
                return attempt();
            },
            ResilienceContextPool.Shared.Get(CancellationToken.None),
            0).AsTask();
}
