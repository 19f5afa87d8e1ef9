using System.Net.Sockets;
using MesosOrleans.Links;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Links;

public sealed class LinkRaceTests
{
    private static readonly Uri[] Silos = [new("https://a:5050"), new("https://b:5050")];

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<SiloLink> _slow = new();
    private int _slowAttempts;
    private bool _areDown;

    [Theory, InlineData(false, 2), InlineData(true, 1)]
    public Task A_slow_silo_is_passed_over_only_in_the_first_round(bool wereDown, int attempts) => Task.Run(async () =>
    {
        // Without xunit's synchronization context, the race goes on within the call that advances the clock.
        using var race = new LinkRace(Open, _time);
        _areDown = true;
        await race.Round(wereDown ? Silos : [], CancellationToken.None);
        _areDown = false;

        var round = race.Round(Silos, CancellationToken.None);
        _time.Advance(TimeSpan.FromSeconds(19));

        await Eventually.Holds($"{attempts} attempts are under way", () => _slowAttempts == attempts);
        _slow.SetException(new TimeoutException());
        Assert.Null(await round);
        Assert.Equal(2, _slowAttempts);
    }, TestContext.Current.CancellationToken);

    private Task<SiloLink> Open(Uri silo, CancellationToken cancel)
    {
        if (_areDown)
        {
            throw new HttpRequestException("refused", new SocketException((int)SocketError.ConnectionRefused));
        }

        Interlocked.Increment(ref _slowAttempts);
        return _slow.Task;
    }
}
