using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Npgsql;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>A new framework subscribes while its ID is being written. Here the cluster database holds that write up, or refuses it.</summary>
public sealed class FrameworkIdTests : IAsyncLifetime
{
    private PostgresServer _server = null!;
    private string _database = null!;
    private TestCluster _cluster = null!;
    private MasterConnection _connection = null!;
    private FrameworkId _earlier;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _server = await PostgresServer.Start();
        _database = await _server.CreateDatabase("mesos");
        _cluster = await TestCluster.Start(0, $"--cluster_database={_database}");
        _connection = await MasterConnection.Connect(_cluster.Master, cancel: Cancel);
        // With it the registrar's list has its row.
        _earlier = await _connection.Client.Registrar().AddFramework();
    }

    [Fact]
    public async Task A_subscription_is_made_while_its_ID_is_written_and_is_answered_after_that()
    {
        await using var holder = await HoldWrites();

        var subscribing = MesosScheduler.Subscribe(_connection, new FrameworkInfo { Name = "held" }, new SchedulerOptions { WaitForMaster = true });
        await Eventually.Holds("the subscription has come", async () => await _cluster.Metric("master/messages_register_framework") >= 1);
        Assert.Empty((await _cluster.Get("/master/state.json"))["frameworks"]!.AsArray());
        Assert.False(subscribing.IsCompleted);
        await holder.CloseAsync();

        await using var scheduler = await subscribing.WaitAsync(Cancel);
        Assert.IsType<SchedulerEvent.Subscribed>(await scheduler.Events(Cancel).FirstAsync(Cancel));
        Assert.Equal(Number(_earlier) + 1, Number(scheduler.FrameworkId));
        Assert.Equal(1, await _cluster.Metric("master/messages_register_framework"));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Only_one_ID_is_given_out_ahead_of_the_database_and_it_is_confirmed_once_it_is_written()
    {
        await using var holder = await HoldWrites();
        var registrar = _connection.Client.Registrar();
        var first = await registrar.AddFramework(early: true);

        var (second, confirmed) = (registrar.AddFramework(early: true), registrar.AddFramework(drawn: first));
        // It follows them on their way to the registrar, and its answer would follow theirs.
        Assert.Equal(_earlier, await registrar.AddFramework(drawn: _earlier));
        await _cluster.Get("/master/state.json");
        Assert.False(second.IsCompleted || confirmed.IsCompleted);
        await holder.CloseAsync();

        Assert.Equal(first, await confirmed);
        Assert.Equal(Number(first) + 1, Number(await second));
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_scheduler_whose_ID_could_not_be_written_gets_another_and_never_hears_of_the_first()
    {
        // As if another activation of the registrar had written meanwhile.
        await _server.Execute("UPDATE OrleansStorage SET Version = Version + 1", "mesos");

        await using var scheduler = await MesosScheduler.Subscribe(_connection, new FrameworkInfo { Name = "unlucky" }, new SchedulerOptions { WaitForMaster = true });

        var subscribed = Assert.IsType<SchedulerEvent.Subscribed>(await scheduler.Events(Cancel).FirstAsync(Cancel));
        Assert.Equal(scheduler.FrameworkId, subscribed.FrameworkId);
        Assert.True(Number(scheduler.FrameworkId) > Number(_earlier) + 1, $"{scheduler.FrameworkId} is the ID that was not written");
        await Eventually.Holds("the silo says why", () => _cluster.Silo.Output.Contains("of a new framework could not be written", StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        await _connection.DisposeAsync();
        await _cluster.DisposeAsync();
        await _server.DisposeAsync();
    }

    private static int Number(FrameworkId id) => int.Parse(id.Value.Split('-')[^1], CultureInfo.InvariantCulture);

    /// <summary>Until the connection is closed, rows that are there can be read and not changed.</summary>
    private async Task<NpgsqlConnection> HoldWrites()
    {
        var connection = new NpgsqlConnection($"{_database};Pooling=false");
        await connection.OpenAsync(Cancel);
        await using var command = new NpgsqlCommand("BEGIN; SELECT 1 FROM OrleansStorage FOR UPDATE", connection);
        await command.ExecuteNonQueryAsync(Cancel);
        return connection;
    }
}
