using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.Hosting;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.ReplicatedLog;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.Silo;

/// <summary>Which cluster this is: drawn when its database or work directory was first used, so that no client or silo of another one joins by mistake.</summary>
internal sealed record SiloCluster(string Id, string ServiceId)
{
    /// <summary>The same for all clusters; <see cref="Id"/> tells them apart.</summary>
    public const string Service = "mesos-orleans";

    private const string FileName = "cluster_id";

    /// <summary>An ID that no cluster has.</summary>
    public static string DrawId() => Guid.NewGuid().ToString("N");

    /// <summary>True if a silo has been a cluster by itself in this directory.</summary>
    public static bool HasUsed(string workDir) => File.Exists(Path.Combine(workDir, FileName));

    /// <summary>Of a silo that is a cluster by itself.</summary>
    public static async Task<SiloCluster> Of(WorkDirectory work, RegistrarLogPlace log)
    {
        var path = Path.Combine(work.Path, FileName);
        if (File.Exists(path) && File.ReadAllText(path).Trim() is { Length: > 0 } known)
        {
            return new SiloCluster(known, Service);
        }

        var mayHaveLog = !log.Replicas.IsEmpty || (log.WorkDir is { } folder && File.Exists(RegistrarLogPlace.FileIn(folder)));
        var drawn = (mayHaveLog ? await ReadId(log) : null) ?? DrawId();
        AtomicFile.Write(path, Encoding.UTF8.GetBytes(drawn));
        return new SiloCluster(drawn, Service);
    }

    /// <summary>The log knows the ID after a restore, or if only the work directory was lost.</summary>
    private static async Task<string?> ReadId(RegistrarLogPlace place)
    {
        await using var home = new RegistrarLogHomeStore(place, TimeProvider.System, NullLogger<RegistrarLogStore>.Instance);
        var log = (await home.Directory(CancellationToken.None)).Inspection;
        return (await log.Report(CancellationToken.None)).Decides
            ? OfflineRegistry.ClusterIdOf(await OfflineRegistry.Read(log, CancellationToken.None))
            : null;
    }
}
