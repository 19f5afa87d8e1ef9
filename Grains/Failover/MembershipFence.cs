namespace MesosOrleans.Failover;

/// <summary>
/// A slave that the census finds empty never hears the framework's new epoch. Its silo must therefore know that the old activation's silo
/// is dead, or it could still send an offer there and take a launch that the new activation does not know.
/// </summary>
public sealed class MembershipFence(IClusterMembershipService membership, TimeProvider time)
{
    private static readonly TimeSpan GossipTime = TimeSpan.FromSeconds(1);

    public long Version => membership.CurrentSnapshot.Version.Value;

    /// <summary>Says whether this silo has seen that version of the membership, after a short wait if it has not yet.</summary>
    public async ValueTask<bool> Reaches(long version)
    {
        if (Version < version)
        {
            await Task.Delay(GossipTime, time);
        }

        return Version >= version;
    }
}
