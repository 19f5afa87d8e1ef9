using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;

namespace MesosOrleans.Bench;

/// <summary>The masters of a bench: one silo as it comes, or several that share a PostgreSQL server of the bench's own. The log may have servers too.</summary>
internal sealed class BenchSilos : IAsyncDisposable
{
    private readonly List<BenchProgram> _silos = [];
    private LogServers? _logs;
    private PostgresServer? _database;

    /// <summary>The first one, which a bench looks into.</summary>
    public BenchProgram First => _silos[0];

    public IReadOnlyList<BenchProgram> All => _silos;

    /// <summary><c>HOST:PORT,HOST:PORT</c>.</summary>
    public string Masters => string.Join(',', _silos.Select(silo => silo.Master));

    /// <summary>Of all silos.</summary>
    public double CpuSeconds => _silos.Sum(silo => silo.CpuSeconds);

    /// <summary>Of all silos.</summary>
    public double ResidentMegabytes => Math.Round(_silos.Sum(silo => silo.ResidentMegabytes), 1);

    /// <summary>Ends when all serve.</summary>
    /// <param name="count">How many silos.</param>
    /// <param name="replicas">How many PostgreSQL servers keep the log; 0: where it is kept by itself.</param>
    /// <param name="security">Null: off.</param>
    /// <param name="flags">For each silo.</param>
    public static async Task<BenchSilos> Start(int count = 1, int replicas = 0, BenchSecurity? security = null, params string[] flags)
    {
        var silos = new BenchSilos();
        try
        {
            silos._logs = await LogServers.Start(replicas);
            string[] all = ["--logging_level=WARNING", .. silos._logs.SiloFlags, .. security?.SiloFlags ?? [], .. flags];
            if (count > 1)
            {
                silos._database = await PostgresServer.Start();
                all = [.. all, $"--cluster_database={await silos._database.CreateDatabase("mesos")}"];
            }

            for (var i = 0; i < count; i++)
            {
                // A restarted silo has the same ports, as it has under a service manager.
                string[] ports = [$"--silo_port={FreePorts.Next()}", $"--gateway_port={FreePorts.Next()}"];
                silos._silos.Add(await BenchProgram.OpenSilo(FreePorts.Next(), [.. all, .. ports]));
                silos._silos[i].Security = security ?? BenchSecurity.Off;
            }

            return silos;
        }
        catch
        {
            await silos.DisposeAsync();
            throw;
        }
    }

    public Task WhileAllLive(Task work) => SiloWatch.WhileAllLive(_silos, work);

    public async ValueTask DisposeAsync()
    {
        foreach (var silo in _silos)
            await silo.DisposeAsync();
        if (_database is not null)
            await _database.DisposeAsync();
        if (_logs is not null)
            await _logs.DisposeAsync();
    }
}
