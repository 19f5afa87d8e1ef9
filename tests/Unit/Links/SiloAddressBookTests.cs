using MesosOrleans.Links;
using Xunit;

namespace MesosOrleans.Tests.Unit.Links;

public sealed class SiloAddressBookTests
{
    private static readonly Uri Name = new("http://masters.example:5050/");
    private static readonly Uri[] Silos = [.. Enumerable.Range(1, 3).Select(silo => new Uri($"http://10.0.0.{silo}:5050/"))];

    private readonly SiloAddressBook _book = new([Name], new Random(1));

    [Fact]
    public void The_agents_of_a_lost_silo_spread_over_the_others_and_try_that_one_last()
    {
        _book.Learn(Silos);

        var orders = Enumerable.Range(0, 50).Select(_ => _book.Order(Silos[0])).ToList();

        Assert.Equal(Silos[1..], orders.Select(order => order[0]).Distinct().OrderBy(silo => silo.Host));
        Assert.All(orders, order => Assert.Equal([Name, Silos[0]], order[2..]));
        Assert.DoesNotContain(Silos[0], _book.Others(Silos[0]));
    }

    [Fact]
    public void An_address_that_no_silo_advertises_comes_first_because_it_may_be_a_load_balancer()
    {
        _book.Learn(Silos);

        Assert.Equal(Name, _book.Order(Name)[0]);
        Assert.Equal(Name, _book.Others(Name)[0]);
    }

    [Fact]
    public void Neither_the_configured_address_nor_silos_that_died_one_after_the_other_are_forgotten()
    {
        _book.Learn(Silos);
        _book.Learn(Silos[1..]);
        _book.Learn(Silos[2..]);

        Assert.Equal([Name, Silos[2], Silos[1], Silos[0]], _book.Order(Silos[2]));
    }
}
