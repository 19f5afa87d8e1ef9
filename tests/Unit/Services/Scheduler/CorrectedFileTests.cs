using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class CorrectedFileTests
{
    private readonly ServiceWorld _world = new();

    [Theory, InlineData(false), InlineData(true)]
    public void A_file_that_replaces_a_stuck_one_keeps_its_order(bool isUpdate)
    {
        if (isUpdate) _world.Deploy(Db("db1"), Web("web1"));
        _world.Put(Db("db2", mem: 1e9), Web("web2"));
        _world.Pass(30);

        _world.Change(Forced(Db("db3", mem: 2e9), Web("web2")));
        _world.Pass(30);
        Assert.DoesNotContain("web2", _world.Commands, StringComparison.Ordinal);

        Assert.Equal(DeploymentState.Succeeded, _world.Settle(_world.Change(Forced(Db("db4"), Web("web2")))).State);
        Assert.Equal("db4 web2", _world.Commands);
    }

    private static ServiceChange Forced(params ServiceDefinition[] apps) =>
        new() { Force = true, Edits = [.. apps.Select(app => new ServiceEdit { Id = app.Id, Definition = app })] };

    private static ServiceDefinition Web(string command) => ServiceWorld.App(command, 1) with { Dependencies = ["/db"] };

    private static ServiceDefinition Db(string command, double mem = 32)
    {
        var app = ServiceWorld.App(command, 1);
        return app with { Id = "/db", Update = new(), Task = app.Task with { Mem = mem } };
    }
}
