namespace MesosOrleans.Protocol;

/// <summary>Finds the places where a task refers to stored secrets.</summary>
internal static class TaskSecrets
{
    /// <summary>Begins the key of a status label whose value is the version of a secret.</summary>
    public const string VersionLabel = "mesos.secret/";

    /// <summary>Tells a containerizer program of a private directory in memory, which may hold <see cref="RegistryLoginFile"/>.</summary>
    public const string DirectoryVariable = "MESOS_SECRETS_DIRECTORY";

    /// <summary>Tells a containerizer which of the task's variables may hold a secret. The names are joined by "=".</summary>
    public const string NamesVariable = "MESOS_SECRET_VARIABLES";

    public const string RegistryLoginFile = "registry-login.json";

    /// <summary>Allocates nothing, because every launch asks.</summary>
    public static bool AreUsedBy(TaskInfo task) => Any(task.Command) || Any(task.Executor?.Command) || Any(task.HealthCheck?.Command)
        || Any(task.Check?.Command?.Command) || Any(task.Container) || Any(task.Executor?.Container)
        || task.Setup is { Secrets.IsEmpty: false };

    public static IEnumerable<SecretReference> InVariables(TaskInfo task) => InVariables(
        new[] { task.Command, task.Executor?.Command, task.HealthCheck?.Command, task.Check?.Command?.Command }
            .SelectMany(command => command?.Environment ?? []))
        .Concat((task.Setup?.Secrets ?? []).Select(alias => new SecretReference(alias.Value!)));

    public static IEnumerable<SecretReference> InVariables(IEnumerable<EnvironmentVariable> variables) =>
        variables.Select(Of).OfType<SecretReference>();

    public static IEnumerable<SecretReference> In(ContainerInfo? container) => (container?.Volumes ?? [])
        .Select(volume => volume.Source?.File?.Reference).Append(RegistryLogin(container)).OfType<SecretReference>()
        .Concat((container?.Volumes ?? []).SelectMany(volume => ForPlugin(volume.Source?.Csi)));

    public static IEnumerable<SecretReference> ForPlugin(CsiVolume? volume) =>
        CsiVolumes.SecretsOf(volume).Select(secret => secret.Value.Reference).OfType<SecretReference>();

    public static SecretReference? Of(EnvironmentVariable variable) =>
        variable is { Type: EnvironmentVariableType.Secret, Secret.Type: SecretType.Reference } ? variable.Secret.Reference : null;

    public static SecretReference? RegistryLogin(ContainerInfo? container) =>
        (container?.Docker?.Login ?? container?.Mesos?.Image?.Docker?.Login)?.Reference;

    public static Label[] VersionsIn(TaskStatus status) =>
        status.Labels.IsEmpty ? [] : [.. status.Labels.Where(label => label.Key.StartsWith(VersionLabel, StringComparison.Ordinal))];

    public static bool IsReference(Secret? secret) => secret is { Type: SecretType.Reference, Reference.Name.Length: > 0, Value: null };

    public static bool Any(ContainerInfo? container) => container is not null
        && (RegistryLogin(container) is not null || container.Volumes.Any(HasSecret));

    /// <summary>Returns why a secret file cannot be put at this path, or null.</summary>
    public static string? ValidatePath(string path, bool hasImage) =>
        path.StartsWith('/') && !hasImage ? "must be relative to the sandbox, because the task has no image"
        : path.Split('/')[0] is "stdout" or "stderr" || path.TrimStart('/').Split('/').Any(name => name is "" or "." or "..")
            ? "must name a file, without '.' or '..', and not stdout or stderr"
            : null;

    private static bool HasSecret(Volume volume) => volume.Source?.File is not null || CsiVolumes.SecretsOf(volume.Source?.Csi).Any();

    private static bool Any(CommandInfo? command) => command?.Environment.Any(variable => Of(variable) is not null) == true;
}
