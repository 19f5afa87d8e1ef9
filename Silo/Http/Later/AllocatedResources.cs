using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>Used and offered resources in full, each with the role that it is allocated to.</summary>
internal static class AllocatedResources
{
    public static void Write(Utf8JsonWriter json, SlaveView slave)
    {
        var (used, offered) = Of(slave, ResourceFormat.Both);
        json.WriteArray("used_resources_full", used, WriteOne);
        json.WriteArray("offered_resources_full", offered, WriteOne);

        void WriteOne(ResourceMessage message) =>
            json.WriteRawValue(ResourceMessageCodec.Instance.ToJson(message, Dialect.V1), skipInputValidation: true);
    }

    public static (ImmutableArray<ResourceMessage> Used, ImmutableArray<ResourceMessage> Offered) Of(
        SlaveView slave, ResourceFormat format = ResourceFormat.Default)
    {
        var offers = slave.OfferedShares.ToLookup(share => share.Holder.Role, share => share.Resources);
        (string? Role, Resources Held, Resources Offered)[] roles = slave.HeldShares.IsEmpty
            ? [(null, slave.Used + slave.Offered, slave.Offered)]
            : [.. slave.HeldShares.GroupBy(share => share.Holder.Role, share => share.Resources)
                .Select(held => (held.Key, Sum(held), Sum(offers[held.Key])))];
        return (ByRole(roles.Select(it => (it.Role, it.Held - it.Offered)), format),
            ByRole(roles.Select(it => (it.Role, it.Offered)), format));
    }

    public static ImmutableArray<ResourceMessage> ByRole(
        IEnumerable<(string? Role, Resources Resources)> parts, ResourceFormat format = ResourceFormat.Default) =>
        [.. parts.GroupBy(part => part.Role, part => part.Resources).SelectMany(role => ResourceMessage.Of(Sum(role), role.Key, format))];

    private static Resources Sum(IEnumerable<Resources> parts) => parts.Aggregate(Resources.Empty, (sum, one) => sum + one);
}
