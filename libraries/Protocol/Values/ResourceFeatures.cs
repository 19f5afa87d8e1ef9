namespace MesosOrleans.Values;

/// <summary>What a scheduler must understand to be offered a resource.</summary>
[Flags]
public enum ResourceFeatures
{
    /// <summary>Only unreserved and statically reserved resources.</summary>
    None = 0,

    /// <summary>Dynamic reservations, persistent volumes and disk sources.</summary>
    Reservations = 1,

    /// <summary>Stacks of two or more reservations.</summary>
    Refinement = 2,

    /// <summary>Shared volumes.</summary>
    Shared = 4,

    /// <summary>Every resource that an ordinary framework may be offered.</summary>
    All = Reservations | Refinement | Shared,

    /// <summary>The volumes and reservations of services. Only the service scheduler is offered them.</summary>
    Services = 8,
}
