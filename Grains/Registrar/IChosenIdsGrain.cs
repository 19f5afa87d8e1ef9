using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>The part of the registrar that lists a framework under an ID of its scheduler's choice.</summary>
[Alias("mesos.IChosenIdsGrain")]
internal interface IChosenIdsGrain : IGrainWithStringKey
{
    /// <summary>Returns why the ID is refused, or null if it belongs to the principal now.</summary>
    [Alias("Claim")]
    Task<string?> Claim(FrameworkId framework, string? principal);
}
