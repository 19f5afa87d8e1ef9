using MesosOrleans.FileTrees;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Secrets;

/// <summary>
/// Chooses where secrets lie. When a user logs out, systemd-logind deletes all of that user's files below <c>/dev/shm</c>, so a root
/// agent keeps those of its tasks in <c>/run</c>.
/// </summary>
internal static class SecretPlace
{
    private const string Run = "/run", SharedMemory = "/dev/shm";

    public static FlagValues WithDefault(FlagValues flags)
    {
        if (flags.IsGiven(AgentFlags.SecretsDir)) return flags;

        // The root of a user namespace may not own /run. A container often has it on disk, and has no logind.
        var isUsable = Environment.IsPrivilegedProcess && FileStatusStore.Of(Run)?.UserId == 0 && IsInMemory(Run) && !HasOption("ro");
        return isUsable ? flags : flags.With(AgentFlags.SecretsDir, SharedMemory);
    }

    /// <summary>Returns why the directory cannot hold secrets, or null.</summary>
    public static string? Validate(string path) =>
        IsInMemory(path) ? null : $"--secrets_dir={path} is not a directory in memory; name an existing one on a tmpfs";

    private static bool IsInMemory(string path) =>
        Directory.Exists(path) && new DriveInfo(path).DriveFormat is "tmpfs" or "ramfs" or "udev" or "devtmpfs";

    /// <summary>Makes a vault's directory. Debian's <c>/run</c> runs no programs, and a file with a secret may be a script.</summary>
    public static void Create(string root)
    {
        Directory.CreateDirectory(root, SecretVault.Passable);
        if (Path.GetDirectoryName(root) != Run || !HasOption("noexec")) return;

        try
        {
            MountCalls.MountTmpfs(root, "mode=711");
        }
        catch (IOException)
        {
            // The agent may not mount, and all other files work without that.
        }
    }

    public static void Remove(string root)
    {
        _ = MountCalls.TryDetach(root);
        Directory.Delete(root);
    }

    private static bool HasOption(string option)
    {
        var mount = File.ReadLines("/proc/self/mounts").Select(line => line.Split(' ')).LastOrDefault(fields => fields[1] == Run);
        return mount is not null && mount[3].Split(',').Contains(option);
    }
}
