using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.TypeSystem;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

/// <summary>What a client knows of types before it connects.</summary>
public sealed class ClientHostTests : IDisposable
{
    private readonly GatewayDirectory _directory = new([]);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void It_loads_the_types_of_the_contract_and_not_those_of_the_program_around_it()
    {
        using var host = Prepare();
        var serializer = host.GetRequiredService<Serializer>();

        Assert.True(serializer.CanSerialize<SlaveInfo>());
        Assert.False(serializer.CanSerialize<FrameworkIndexState>());
    }

    [Fact]
    public void A_later_one_has_the_names_of_types_from_the_first_even_if_that_has_ended()
    {
        TypeConverter names;
        using (var first = Prepare())
        {
            names = first.GetRequiredService<TypeConverter>();
        }

        using var later = Prepare();
        var serializer = later.GetRequiredService<Serializer>();

        Assert.Same(names, later.GetRequiredService<TypeConverter>());
        Assert.Equal(new TaskId("a"), serializer.Deserialize<object>(serializer.SerializeToArray<object>(new TaskId("a"))));
    }

    private ServiceProvider Prepare() => ClientHost.Prepare(new MasterConnectionOptions(), _directory, null, () => new GatewayDocument("cluster", "service", [], [], "1"), () => { });
}
