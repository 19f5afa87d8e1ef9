using System.Text.Json;
using MesosOrleans.Slaves;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>Writes one agent's entries of <c>/reservations</c>.</summary>
internal static class ReservationRows
{
    public static void Write(Utf8JsonWriter json, SlaveView slave)
    {
        foreach (var (resource, framework, unusedSince) in slave.Reservations)
        {
            json.WriteStartObject();
            json.WriteString("agent_id", slave.Info.Id?.Value);
            json.WriteString("hostname", slave.Info.Hostname);
            json.WriteString("role", resource.Role);
            json.WriteString("principal", resource.Disk?.Persistence is { } made ? made.Principal : resource.Reservations[^1].Principal);
            json.WriteString("framework_id", framework?.Value);
            json.WriteBoolean("in_use", unusedSince is null);
            if (unusedSince is not null)
            {
                json.WriteNumber("unused_since", StateDocuments.Seconds(unusedSince));
            }

            json.WriteMessage("resource", ResourceMessageCodec.Instance, ResourceMessage.Of(resource, ResourceFormat.Both));
            json.WriteEndObject();
        }
    }
}
