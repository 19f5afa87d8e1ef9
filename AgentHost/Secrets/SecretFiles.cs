using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Secrets;

/// <summary>
/// Gives a container its secret files and registry login. An image gets read-only mounts. A plain task gets links that lead out of its
/// sandbox, which the file endpoints do not follow.
/// </summary>
internal sealed class SecretFiles(SecretVault vault, ContainerizerPlan plan)
{
    /// <summary>Call this while the sandbox is new, and no task can have put a link into it.</summary>
    public ContainerSpec Prepare(ContainerSpec spec, TaskInfo task)
    {
        var isSecret = (spec.Container?.Volumes ?? []).ToLookup(volume => volume.Source?.File is not null);
        var container = isSecret[true].Any() ? spec.Container! with { Volumes = [.. isSecret[false]], Raw = [] } : spec.Container;
        var hasImage = plan.Choose(spec.CommandContainer, container, out _) == ContainerizerPlan.External;
        var user = ContainerUserClient.Account(spec.User);

        // The agent does not know an image's own user. That user reads through the mount, and the folder keeps out this machine's users.
        var isForImageUser = hasImage && user is null or { UserId: 0 };
        var folder = vault.CreateFolder(spec.Id.Value, isForImageUser ? SecretVault.Private : SecretVault.Passable);
        foreach (var (index, volume) in isSecret[true].Index())
        {
            if (TaskSecrets.ValidatePath(volume.ContainerPath, hasImage) is { } problem)
            {
                throw new ContainerizerException($"the secret's container_path '{volume.ContainerPath}' {problem}");
            }

            var file = $"{folder}/{index}";
            Write(file, vault.Read(task, volume.Source!.File!.Reference!), isForImageUser);
            if (user is not null) UserAccountClient.Give(file, user);
            if (hasImage)
            {
                var mount = new Volume { ContainerPath = volume.ContainerPath, HostPath = file, Mode = VolumeMode.Ro };
                container = container! with { Volumes = container.Volumes.Add(mount) };
            }
            else
            {
                Link(spec.Directory, volume.ContainerPath, file, user);
            }
        }

        if (!hasImage) return spec with { Container = container };
        var own = Directory.CreateDirectory($"{folder}/containerizer", SecretVault.Private).FullName;
        if (TaskSecrets.RegistryLogin(container) is { } login) Write($"{own}/{TaskSecrets.RegistryLoginFile}", vault.Read(task, login));
        var request = spec.External! with
        {
            Task = spec.External.Task is { } command ? command with { Container = container } : null,
            Executor = spec.External.Executor with { Container = container },
            Environment = spec.External.Environment.SetItem(TaskSecrets.DirectoryVariable, own),
        };
        return spec with { Container = container, External = request };
    }

    /// <summary>Call this only for a sandbox that no task has had yet.</summary>
    public static void Link(string directory, string path, string target, UserAccount? user)
    {
        foreach (var name in path.Split('/')[..^1])
        {
            directory = Directory.CreateDirectory(Path.Combine(directory, name)).FullName;
            if (user is not null) UserAccountClient.Give(directory, user);
        }

        File.CreateSymbolicLink(Path.Combine(directory, Path.GetFileName(path)), target);
    }

    private static void Write(string path, byte[] value, bool isForAll = false)
    {
        var mode = isForAll ? UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead : UnixFileMode.UserRead;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode };
        using var file = new FileStream(path, options);
        file.Write(value);
    }
}
