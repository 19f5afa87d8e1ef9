namespace MesosOrleans.Services;

/// <summary>The scheduler asks this about the old and the new definition of everything that a request touches.</summary>
internal interface IServiceAccess
{
    /// <summary>The user of tasks that name none.</summary>
    string DefaultUser { get; }

    /// <summary>The user of the copies without one that formats 1 to 4 have stored, which do not record it.</summary>
    string FormerDefaultUser => DefaultUser;

    /// <summary>Whether a stored image without a user has run as its own <c>USER</c>, and the principal may still have that.</summary>
    bool KeepsImageUser(string? principal, TaskTemplate task) => false;

    /// <summary>Why the principal may not run such tasks, or null if it may.</summary>
    string? Refusal(string? principal, TaskTemplate task, bool hasVolumes);

    /// <summary>Why the silos' flags let nobody launch such tasks, or null. They can still be stopped or replaced.</summary>
    string? LaunchError(TaskTemplate task);

    /// <summary>Whether the principal may run such tasks. Null stands for an unknown owner, so it asks about all work.</summary>
    bool Owns(string? principal, TaskTemplate? task) => Refusal(principal, task ?? new(), hasVolumes: false) is null;

    /// <summary>Why the principal may not give new work this absolute ID, or null.</summary>
    string? NameRefusal(string? principal, string id, TaskTemplate task) => null;

    /// <summary>Whether the principal may see such work.</summary>
    bool Shows(string? principal, TaskTemplate task) => true;
}
