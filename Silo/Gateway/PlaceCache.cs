using System.Diagnostics.CodeAnalysis;
using Orleans.Runtime.GrainDirectory;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Where a silo remembers grains to be. One that is its cluster's only member remembers nothing and looks for each at home, which spares a new grain the way through directory and placement. If another
/// silo has joined unheard of, that is a wrong memory like any other: the grain is entered in the directory before it takes a call, and gives way to one that is there.
/// </summary>
/// <remarks>So <c>IManagementGrain.GetActivationAddress</c> names a lone silo also for a grain that does not live.</remarks>
/// <param name="remembered">Orleans's own, for a silo among others; it ends with this.</param>
/// <param name="self">This silo.</param>
/// <param name="members">The cluster as it is known now.</param>
internal sealed class PlaceCache(IGrainDirectoryCache remembered, SiloAddress self, Func<ClusterMembershipSnapshot> members) : IGrainDirectoryCache, IAsyncDisposable
{
    private volatile Company? _company;

    public IEnumerable<(GrainAddress ActivationAddress, int Version)> KeyValues => remembered.KeyValues;

    private bool IsAlone
    {
        get
        {
            var (now, company) = (members(), _company);
            if (company?.Of != now)
            {
                _company = company = new Company(now, IsOnlyMember(now));
            }

            return company.IsAlone;
        }
    }

    public bool LookUp(GrainId key, [NotNullWhen(true)] out GrainAddress? result, out int version)
    {
        if (!IsAlone)
        {
            return remembered.LookUp(key, out result, out version);
        }

        (result, version) = (new GrainAddress { GrainId = key, SiloAddress = self }, 0);
        return true;
    }

    public void AddOrUpdate(GrainAddress value, int version)
    {
        if (!IsAlone)
        {
            remembered.AddOrUpdate(value, version);
        }
    }

    public bool Remove(GrainId key) => remembered.Remove(key);

    public bool Remove(GrainAddress key) => remembered.Remove(key);

    public void Clear() => remembered.Clear();

    public ValueTask DisposeAsync() => (remembered as IAsyncDisposable)?.DisposeAsync() ?? ValueTask.CompletedTask;

    /// <summary>One that joins or leaves counts as company: it may have grains.</summary>
    private bool IsOnlyMember(ClusterMembershipSnapshot cluster) =>
        cluster.GetSiloStatus(self) == SiloStatus.Active && cluster.Members.Values.Count(member => member.Status != SiloStatus.Dead) == 1;

    private sealed record Company(ClusterMembershipSnapshot Of, bool IsAlone);
}
