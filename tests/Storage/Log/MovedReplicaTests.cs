using MesosOrleans.Log;
using MesosOrleans.Registrar;
using MesosOrleans.Storage;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Storage.Log;

/// <summary>The registry over real promotions and restores. A <see cref="RegistrarLogHomeStore"/> stands for a silo.</summary>
[Trait("Invariant", "9 the last copy stays")]
public sealed class MovedReplicaTests(OneServer one) : IDisposable
{
    private readonly DirectoryInfo _workDir = Directory.CreateTempSubdirectory("mesos-moved-");
    private PostgresServer _server = one.Server;
    private string[] _databases = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _workDir.Delete(recursive: true);

    [Theory, InlineData(1), InlineData(3)]
    public async Task A_living_silo_goes_on_after_a_switchover(int replicas)
    {
        await using var primary = _server = await PostgresServer.Start();
        await using var standby = await primary.StartStandby();
        await Create(replicas);
        await using var silo = Silo();
        await Admit(silo, 1);
        await using var living = await Registrar(silo);
        await living.Recover(Cancel);

        await primary.SwitchOverTo(standby);
        await standby.TakeAddressOf(primary);

        var inspection = (await silo.Directory(Cancel)).Inspection;
        await Eventually.Holds("the replicas vote again", async () => (await inspection.Report(Cancel)).Decides);
        Assert.Equal(2, await Admit(silo, 2));
    }

    [Fact]
    public async Task A_standby_that_lacks_an_admission_waits_for_the_operator()
    {
        await using var primary = _server = await PostgresServer.Start();
        await Create(1);
        await using var silo = Silo();
        await Admit(silo, 1);
        await using var standby = await primary.StartStandby();
        await standby.Promote();
        await Admit(silo, 2);

        await standby.TakeAddressOf(primary);

        await NeedsOperator(silo);
        await Accept();
        Assert.Equal(2, await Admit(silo, 3));
    }

    [Fact]
    public async Task A_restarted_silo_resumes_a_current_dump_and_notices_an_old_one()
    {
        await Create(1);
        await RunSilo(1);
        var dump = await _server.Dump(_databases[0]);
        await _server.Restore(_databases[0], dump);
        Assert.Equal(2, await RunSilo(2));

        await _server.Restore(_databases[0], dump);
        await using var silo = Silo();
        await NeedsOperator(silo);
        await Accept();
        Assert.Equal(2, await Admit(silo, 3));
    }

    [Fact]
    public async Task Three_backups_of_different_ages_are_accepted_with_the_entries_of_the_newest()
    {
        await Create(3);
        var dumps = new Dictionary<string, string>();
        foreach (var database in _databases)
        {
            await RunSilo(dumps.Count + 1);
            dumps[database] = await _server.Dump(database);
        }

        foreach (var (database, dump) in dumps)
            await _server.Restore(database, dump);

        await using var silo = Silo();
        await NeedsOperator(silo);
        await Accept();
        Assert.Equal(4, await Admit(silo, 4));
    }

    [Fact]
    public async Task A_lone_replica_that_the_first_release_left_recovering_is_accepted()
    {
        await Create(1);
        await RunSilo(1);
        await _server.Execute(
            "UPDATE log_replica SET status = 2, number = 0, incarnation = gen_random_uuid(), changes = changes + 1", _databases[0]);
        File.Delete(_workDir.GetFiles().Single().FullName);

        await using var silo = Silo();
        await NeedsOperator(silo);
        await Accept();
        Assert.Equal(2, await Admit(silo, 2));
    }

    [Fact]
    public async Task A_copy_at_a_new_address_is_accepted_once_the_original_is_gone()
    {
        await Create(1);
        await RunSilo(1);
        var original = _databases[0];
        await _server.Restore(_databases[0] = $"{original}_copy", await _server.Dump(original));
        Assert.Contains("still holds the log", await Accept(code: 1), StringComparison.Ordinal);
        await _server.Execute($"DROP DATABASE {original} WITH (FORCE)");

        await using var silo = Silo();
        await NeedsOperator(silo);
        await Accept();
        Assert.Equal(2, await Admit(silo, 2));
    }

    [Fact]
    public async Task A_move_under_an_open_connection_stops_the_next_append()
    {
        await Create(1);
        await using var store = new PostgresLogStore(_server.ConnectionString(_databases[0]), "0", Guid.NewGuid, TimeSpan.FromSeconds(20));
        var replica = new LogReplica(store);
        await LogInitialization.Run([replica], null, Guid.NewGuid, Cancel);
        var write = new WriteRequest((await replica.Describe(Cancel)).Ensemble.Id, 1, 1, [new LogAction.Nop()], Sightings.None);
        await _server.Execute("UPDATE log_replica SET place = 'elsewhere'", _databases[0]);

        Assert.IsType<LogReply.WrongStatus>(await replica.Ask(write, Cancel));
    }

    [Fact]
    public async Task A_damaged_witness_file_is_named()
    {
        _databases = ["unused"];
        await File.WriteAllTextAsync(Path.Combine(_workDir.FullName, "log_witness.json"), "{", Cancel);
        await using var silo = Silo();
        var refusal = await Assert.ThrowsAsync<StoreException>(() => silo.Check(Cancel));
        Assert.Contains("log_witness.json is damaged", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<RegistrarLogStore> Registrar(RegistrarLogHomeStore silo) =>
        new(await silo.Directory(Cancel), Unit.Registrar.Slaves.Codec, new RegistrarLogOptions(), TimeProvider.System);

    /// <summary>Admits a slave, with a new registrar after each failure as in a silo. Returns the number of admitted slaves.</summary>
    private static async Task<int> Admit(RegistrarLogHomeStore silo, int slave)
    {
        var admitted = 0;
        await Eventually.Holds("every replica has the admission", async () =>
        {
            await using var registrar = await Registrar(silo);
            try
            {
                await registrar.Recover(Cancel);
                await registrar.Apply([Unit.Registrar.Slaves.Admit(slave, slave)], Cancel);
                admitted = registrar.Current.Slaves.Count;
                var inspection = (await silo.Directory(Cancel)).Inspection;
                await Eventually.Holds("no replica lags", async () =>
                    registrar.Failure is not null || (await inspection.Report(Cancel)).Replicas.All(replica => replica.Lag == 0));
                return registrar.Failure is null;
            }
            catch (RegistrarAbortedException)
            {
                return false;
            }
        });
        return admitted;
    }

    private static Task NeedsOperator(RegistrarLogHomeStore silo) => Eventually.Holds("the registrar names the command", async () =>
    {
        await using var registrar = await Registrar(silo);
        var refusal = await Assert.ThrowsAsync<RegistrarAbortedException>(() => registrar.Recover(Cancel));
        return refusal.Message.Contains("'mesos log accept'", StringComparison.Ordinal);
    });

    private async Task Create(int replicas)
    {
        _databases = [.. Enumerable.Range(0, replicas).Select(_ => $"moved_{Guid.NewGuid():N}")];
        foreach (var database in _databases)
            await _server.CreateDatabase(database);
    }

    private RegistrarLogHomeStore Silo() => new(
        new RegistrarLogPlace { WorkDir = _workDir.FullName, Replicas = [.. _databases.Select(_server.ConnectionString)] },
        TimeProvider.System,
        NullLogger<RegistrarLogStore>.Instance);

    private async Task<int> RunSilo(int slave)
    {
        await using var silo = Silo();
        return await Admit(silo, slave);
    }

    private async Task<string> Accept(int code = 0)
    {
        var replicas = string.Join(',', _databases.Select(_server.ConnectionString));
        await using var program = TestProgram.Start("Silo", ["log", "accept", $"--log_replicas={replicas}"]);
        Assert.True(await program.Exit() == code, program.Output);
        return program.Output;
    }
}
