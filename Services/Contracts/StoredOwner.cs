namespace MesosOrleans.Services;

/// <summary>Who may see a record that outlasts the definition of its work.</summary>
[GenerateSerializer, Immutable, Alias("mesos.StoredOwner")]
internal sealed record StoredOwner([property: Id(0)] string Role, [property: Id(1)] string? User)
{
    public static IEnumerable<StoredOwner> Of(TaskTemplate task) => task.Users().Select(user => new StoredOwner(task.Role, user));

    /// <summary>A task to which the same rights apply.</summary>
    public TaskTemplate ToTask() => new() { Role = Role, User = User };
}
