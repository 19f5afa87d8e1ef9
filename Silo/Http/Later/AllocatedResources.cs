using System.Text.Json;
using MesosOrleans.Allocation;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>Writes an agent's used and offered resources in full, each with the role that it is allocated to.</summary>
internal static class AllocatedResources
{
    public static void Write(Utf8JsonWriter json, SlaveView slave)
    {
        var offers = slave.OfferedShares.ToLookup(share => share.Holder.Role);
        (AllocationMessage? Allocation, Resources Held, Resources Offered)[] roles = slave.HeldShares.IsEmpty
            ? [(null, slave.Used + slave.Offered, slave.Offered)]
            : [.. slave.HeldShares.GroupBy(share => share.Holder.Role)
                .Select(held => (new AllocationMessage(held.Key), Sum(held), Sum(offers[held.Key])))];
        json.WriteArray("used_resources_full", roles, role => Write(json, role.Held - role.Offered, role.Allocation));
        json.WriteArray("offered_resources_full", roles, role => Write(json, role.Offered, role.Allocation));
    }

    private static Resources Sum(IEnumerable<FrameworkShare> shares) =>
        shares.Aggregate(Resources.Empty, (sum, one) => sum + one.Resources);

    private static void Write(Utf8JsonWriter json, Resources resources, AllocationMessage? allocation)
    {
        foreach (var message in ResourceMessage.Of(resources, ResourceFormat.Both))
        {
            var text = ResourceMessageCodec.Instance.ToJson(message with { AllocationInfo = allocation }, Dialect.V1);
            json.WriteRawValue(text, skipInputValidation: true);
        }
    }
}
