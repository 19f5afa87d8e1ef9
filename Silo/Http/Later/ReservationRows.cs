using System.Text.Json;
using MesosOrleans.Silo.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>Writes one agent's entries of <c>/reservations</c>.</summary>
internal static class ReservationRows
{
    public static void Write(Utf8JsonWriter json, SlaveView slave, VolumeOwners? owners)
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

            if (owners?.Find(resource) is { } copy)
            {
                json.WriteString("service_id", copy.ServiceId);
                if (copy.Index is { } index)
                {
                    json.WriteNumber("copy_index", index);
                }

                if (owners.FindReplaced(resource) is not null)
                {
                    json.WriteBoolean("replaced", true);
                }
                else if (owners.IsDisputed(resource))
                {
                    json.WriteBoolean("disputed", true);
                }
            }
            else if (owners is not null && unusedSince is not null && VolumeOwners.IsOfScheduler(resource))
            {
                json.WriteBoolean("orphaned", true);
            }

            json.WriteMessage("resource", ResourceMessageCodec.Instance, ResourceMessage.Of(resource, ResourceFormat.Both));
            json.WriteEndObject();
        }
    }
}
