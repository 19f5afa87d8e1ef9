using MesosOrleans.Authentication;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Registrar;
using MesosOrleans.Silo.ReplicatedLog;
using MesosOrleans.Silo.Security;

namespace MesosOrleans.Silo.Backup;

/// <summary>Names the key files that a backup needs and does not hold.</summary>
internal static class BackupKeys
{
    public static async Task Report(Registry registry, FlagValues flags, bool isRestore = false)
    {
        var isKnown = flags.Get(LogFlags.WorkDir) is not null;
        var folder = isKnown ? SecurityFolder.OfWorkDir(flags.Get(LogFlags.WorkDir)!) : new("WORK_DIR/security");
        var access = OfflineRegistry.Records.GetAll(registry.Records, RecordKinds.Access);
        if (isRestore && isKnown && access.Count > 0 && !Directory.Exists(folder.Root))
        {
            await Console.Out.WriteLineAsync($"Now put your newest copy of the security folder at {folder.Root}. It has the keys.");
            return;
        }

        if (access.Select(record => record.Value.Keys?.Active ?? record.Key).ToList() is [_, ..] clusterKeys)
        {
            await Console.Out.WriteLineAsync($"The users and the CA need the folder {folder.Root}, with cluster.key. Keep a copy apart.");
            var keyring = isKnown ? ClusterKeyring.Parse(PrivateFile.ReadOrNull(folder.ClusterKey) ?? "") : null;
            if (isKnown && clusterKeys.TrueForAll(id => keyring?.Find(id) is null))
            {
                await Warn($"{folder.ClusterKey} is missing or of another cluster, or older than the key {clusterKeys[0]}; "
                    + "put back that folder before you start a silo");
            }
        }

        var keys = new SecretKeyFile(folder.SecretsKey);
        keys.Reload();
        foreach (var id in OfflineRegistry.Records.GetAll(registry.Records, RecordKinds.Secret).Values.Select(one => one.KeyId).Distinct())
        {
            await Console.Out.WriteLineAsync($"The secrets need the file {keys.Path}, with the key {id}. Keep a copy apart.");
            if (isKnown && keys.Find(id) is null) await Warn($"{keys.Missing(id)}. 'mesos secret list' names the secrets that need it");
        }

        Task Warn(string text) => Console.Error.WriteLineAsync($"{flags.Set.Name}: {text}");
    }
}
