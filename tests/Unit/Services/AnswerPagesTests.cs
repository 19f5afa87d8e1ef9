using MesosOrleans.Services;
using MesosOrleans.Silo.Services;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services;

public sealed class AnswerPagesTests
{
    [Theory]
    [InlineData(1, "b")]
    [InlineData(25_000, "b c")]
    [InlineData(99_000, "b c d")]
    public void A_page_has_what_fits_and_at_least_one_item(int bytes, string ids)
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var pages = new AnswerPages(services.GetRequiredService<Serializer>(), bytes);
        var all = "abcd".Select(id => new ServiceDefinition { Id = $"{id}", Task = new() { Cmd = new string(id, 10_000) } }).ToList();
        var events = all.Skip(1).Select(one => new ServiceEvent { Type = ServiceEventType.DefinitionChanged, Service = one });

        var page = pages.After("a", all.Select(one => new ServiceStatus { Definition = one }));
        var cut = pages.Cut(new() { Events = [.. events], Cursor = 3 });

        Assert.Equal(ids, string.Join(' ', page.Select(one => one.Definition.Id)));
        Assert.Equal((ids, page.Length), (string.Join(' ', cut.Events.Select(one => one.Service!.Id)), cut.Cursor));
    }
}
