using System.Collections.Immutable;
using System.Net;
using MesosOrleans.Silo.Gateway;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>Where a silo looks for a grain, alone and in company.</summary>
public sealed class PlaceCacheTests : IAsyncDisposable
{
    private static readonly SiloAddress Self = SiloAddress.New(IPAddress.Loopback, 1, 1), Other = SiloAddress.New(IPAddress.Loopback, 2, 1);
    private static readonly GrainId Slave = GrainId.Create("slave", "s");

    private readonly ServiceProvider _services = new ServiceCollection().BuildServiceProvider();
    private readonly PlaceCache _places;
    private ClusterMembershipSnapshot _members = Members(SiloStatus.Active, SiloStatus.Dead);

    public PlaceCacheTests() =>
        _places = new PlaceCache(GrainDirectoryCacheFactory.CreateGrainDirectoryCache(_services, new GrainDirectoryOptions { CacheSize = 10 }), Self, () => _members);

    private SiloAddress? Place => _places.LookUp(Slave, out var address, out _) ? address.SiloAddress : null;

    public async ValueTask DisposeAsync()
    {
        await _places.DisposeAsync();
        await _services.DisposeAsync();
    }

    [Fact]
    public void A_lone_silo_looks_at_home_and_remembers_nothing()
    {
        Assert.Equal(Self, Place);

        _places.AddOrUpdate(new GrainAddress { GrainId = Slave, SiloAddress = Self }, 1);

        Assert.Empty(_places.KeyValues);
    }

    [Theory]
    [InlineData(SiloStatus.Active, SiloStatus.Joining)]
    [InlineData(SiloStatus.Active, SiloStatus.Active)]
    [InlineData(SiloStatus.Active, SiloStatus.ShuttingDown)]
    [InlineData(SiloStatus.Joining, SiloStatus.Dead)]
    [InlineData(SiloStatus.ShuttingDown, SiloStatus.Dead)]
    [InlineData(SiloStatus.Dead, SiloStatus.Active)]
    public void It_guesses_no_more_once_it_has_company_or_does_not_serve(SiloStatus self, SiloStatus other)
    {
        Assert.Equal(Self, Place);

        _members = Members(self, other);

        Assert.Null(Place);
    }

    [Fact]
    public void In_company_it_knows_a_place_until_that_is_found_wrong()
    {
        var address = new GrainAddress { GrainId = Slave, SiloAddress = Other };
        _members = Members(SiloStatus.Active, SiloStatus.Active);

        _places.AddOrUpdate(address, 1);
        Assert.Equal(Other, Place);

        _places.Remove(address);
        Assert.Null(Place);
    }

    private static ClusterMembershipSnapshot Members(SiloStatus self, SiloStatus other) => new(
        ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(Self, new ClusterMember(Self, self, "self")).Add(Other, new ClusterMember(Other, other, "other")), new MembershipVersion(1));
}
