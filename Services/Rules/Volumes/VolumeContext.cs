namespace MesosOrleans.Services;

/// <summary>The parts of the <see cref="ServiceBook"/> that volume operations work with.</summary>
internal sealed record VolumeContext(
    ServiceTable Table, AgentDirectory Agents, CopyRules Copies, OrphanVolumes Orphans, VolumeReleases Releases, Recovery Recovery);
