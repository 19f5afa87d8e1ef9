using MesosOrleans.Protocol;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Marathon;

public sealed class TaskNetworksTests
{
    [Fact]
    public void A_host_port_is_mapped_on_the_network_that_it_names_and_its_label_gives_its_scope()
    {
        var container = new ContainerInfo { Type = ContainerType.Mesos, NetworkInfos = [new() { Name = "a" }, new() { Name = "b" }] };
        BoundPort[] ports =
        [
            new(new ServicePort { ContainerPort = 80, NetworkName = "b" }, 31000),
            new(new ServicePort { ContainerPort = 0, NetworkName = "a" }, 31001),
            new(new ServicePort { ContainerPort = 90, HostPort = null }, null),
        ];

        var mapped = TaskNetworks.WithMappings(container, ports)!.NetworkInfos
            .SelectMany(network => network.PortMappings.Select(one => $"{network.Name} {one.HostPort}:{one.ContainerPort}"));
        Assert.Equal("a 31001:31001, b 31000:80", string.Join(", ", mapped));
        Assert.Equal("host host container", string.Join(' ', ports.Select(port => TaskNetworks.DiscoveryLabels(port)[0].Value)));
    }
}
