using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Quota;

/// <summary>The memory of one team's cgroup on an agent, in megabytes.</summary>
/// <param name="Cgroup">Its name, which ends with <see cref="KeyOf"/> of the team's role.</param>
/// <param name="Requested">The sum of its containers' <c>mem</c>.</param>
/// <param name="Used">Without the cache that the kernel can drop.</param>
[GenerateSerializer, Immutable, Alias("mesos.TeamUse")]
internal sealed record TeamUse([property: Id(0)] string Cgroup, [property: Id(1)] double Requested, [property: Id(2)] double Used)
{
    /// <summary>Stands for a role's top level, whose name may be too long for a file.</summary>
    public static string KeyOf(string role) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(role.Split('/')[0])), 0, 4);
}

/// <summary>The answer to a <see cref="TeamUse"/>.</summary>
/// <param name="Cgroup">The same name.</param>
/// <param name="Limit">Of the team's quota, or null.</param>
/// <param name="MustShed">The team is above its limit, and this cgroup is furthest above its requests.</param>
[GenerateSerializer, Immutable, Alias("mesos.TeamShare")]
internal sealed record TeamShare([property: Id(0)] string Cgroup, [property: Id(1)] double? Limit, [property: Id(2)] bool MustShed);
