using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Secrets;

/// <summary>A file whose content has a secret in it.</summary>
internal sealed record SecretFile(string Path, byte[] Content, bool IsExecutable = false);

/// <summary>
/// Gives a container its secret files and registry login. An image gets read-only mounts. A plain task gets links that lead out of its
/// sandbox, which the file endpoints do not follow.
/// </summary>
internal sealed class SecretFiles(SecretVault vault, ContainerizerPlan plan)
{
    private const UnixFileMode Runnable = UnixFileMode.UserRead | UnixFileMode.UserExecute;

    private const UnixFileMode RunnableByAll =
        Runnable | UnixFileMode.GroupRead | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    /// <summary>Call this while the sandbox is new, and no task can have put a link into it.</summary>
    public ContainerSpec Prepare(ContainerSpec spec, TaskInfo task, IEnumerable<SecretFile> filled)
    {
        var isSecret = (spec.Container?.Volumes ?? []).ToLookup(volume => volume.Source?.File is not null);
        var container = isSecret[true].Any() ? spec.Container! with { Volumes = [.. isSecret[false]], Raw = [] } : spec.Container;
        var hasImage = plan.Choose(spec.CommandContainer, container, out _) == ContainerizerPlan.External;
        var user = ContainerUserClient.AccountOf(spec);

        // The agent does not know an image's own user. That user reads through the mount, and the folder keeps out this machine's users.
        var isForImageUser = hasImage && user is null or { UserId: 0 } or { KeepsOwners: true };
        var folder = vault.CreateFolder(spec.Id.Value, isForImageUser ? SecretVault.Private : SecretVault.Passable);
        if (user is { KeepsOwners: true } && hasImage) AccessControlList.Admit(folder, user.UserId, AccessControlList.Search);

        var stored = isSecret[true].Select(one => new SecretFile(one.ContainerPath, vault.Read(task, one.Source!.File!.Reference!)));
        foreach (var (index, secret) in stored.Concat(filled).Index())
        {
            if (TaskSecrets.ValidatePath(secret.Path, hasImage) is { } problem)
            {
                throw new ContainerizerException($"the secret's container_path '{secret.Path}' {problem}");
            }

            var file = $"{folder}/{index}";
            Write(file, secret.Content, isForImageUser);
            if (secret.IsExecutable) File.SetUnixFileMode(file, isForImageUser ? RunnableByAll : Runnable);
            if (user is not null) UserAccountClient.Give(file, user);
            if (hasImage)
            {
                var mount = new Volume { ContainerPath = secret.Path, HostPath = file, Mode = VolumeMode.Ro };
                container ??= new() { Type = ContainerType.Mesos };
                container = container with { Volumes = container.Volumes.Add(mount), Raw = [] };
            }
            else
            {
                Link(spec.Directory, secret.Path, file, user);
            }
        }

        if (!hasImage) return spec with { Container = container, KeptPaths = spec.KeptPaths.Add(folder) };
        var own = Directory.CreateDirectory($"{folder}/containerizer", SecretVault.Private).FullName;
        if (TaskSecrets.RegistryLogin(container) is { } login) Write($"{own}/{TaskSecrets.RegistryLoginFile}", vault.Read(task, login));
        var request = spec.External! with
        {
            Task = spec.External.Task is { } command ? command with { Container = container } : null,
            Executor = spec.External.Executor with { Container = container },
            Environment = spec.External.Environment.SetItem(TaskSecrets.DirectoryVariable, own)
                .SetItem(TaskSecrets.NamesVariable, string.Join('=', SecretNames(task))),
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

    /// <summary>A template may be filled with a secret, so its variable counts too.</summary>
    private static IEnumerable<string> SecretNames(TaskInfo task)
    {
        EnvironmentVariable[] variables = [.. task.Command?.Environment ?? [], .. task.Executor?.Command.Environment ?? []];
        var secret = variables.Where(variable => variable.Secret is not null).Select(variable => variable.Name);
        return secret.Concat((task.Setup?.Templates ?? []).Select(template => template.Key));
    }

    private static void Write(string path, byte[] value, bool isForAll = false)
    {
        var mode = isForAll ? UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead : UnixFileMode.UserRead;
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = mode };
        using var file = new FileStream(path, options);
        file.Write(value);
    }
}
