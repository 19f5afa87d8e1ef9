using System.Text;
using System.Text.Json;
using MesosOrleans.Frameworks;
using MesosOrleans.Http.Operators;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.Http.Later;

/// <summary>
/// The parts that several documents of Mesos 1.x share (its <c>src/common/http.cpp</c>). Unlike in 0.19, keys are not sorted and amounts
/// are not rounded.
/// </summary>
internal static class LaterParts
{
    /// <summary>What <c>/slaves</c> says of a slave; the object stays open.</summary>
    public static void BeginSlave(this Utf8JsonWriter json, SlaveView slave)
    {
        var info = slave.Info;
        json.WriteStartObject();
        json.WriteString("id", info.Id?.Value ?? "");
        json.WriteString("hostname", info.Hostname);
        json.WriteNumber("port", info.Port);
        json.WriteString("pid", StateDocuments.PidOf(info));
        json.WriteBoolean("active", slave.Connected);
        json.WriteBoolean("deactivated", slave.IsDeactivated);
        json.WriteString("version", info.MesosVersion ?? MesosRelease.OfApis);
        json.WriteStrings("capabilities", LaterJson.AgentCapabilities);
        json.WriteAttributes(info.Attributes);
        json.WriteMessage("domain", Protocol.DomainInfoCodec.Instance, info.Domain);
        json.WriteNumber("registered_time", StateDocuments.Seconds(slave.RegisteredAt));
        if (slave.UnreachableSince is not null)
        {
            json.WriteNumber("unreachable_time", StateDocuments.Seconds(slave.UnreachableSince));
        }

        if (slave.ReregisteredAt is not null)
        {
            json.WriteNumber("reregistered_time", StateDocuments.Seconds(slave.ReregisteredAt));
        }

        json.WriteResources("resources", info.Resources);
        json.WriteResources("used_resources", slave.Used);
        json.WriteResources("offered_resources", slave.Offered);
        json.WriteByReservation("", slave.Total, json.WriteResources);
        if (slave.Drain is { } drain)
        {
            json.WriteMessage("drain_info", DrainPartCodec.Instance, MasterAnswers.Agent(slave).DrainInfo);
            json.WriteNumber("estimated_drain_start_time_seconds", StateDocuments.Seconds(drain.Since));
        }
    }

    /// <summary>What all documents say of a framework; the object stays open.</summary>
    public static void BeginFramework(this Utf8JsonWriter json, FrameworkView framework)
    {
        var info = framework.Info;
        json.WriteStartObject();
        json.WriteString("id", info.Id?.Value ?? "");
        json.WriteString("name", info.Name);
        json.WriteString("hostname", info.Hostname);
        json.WriteBoolean("active", framework.Active);
        json.WriteBoolean("connected", framework.Active || framework.IsDeactivated);
        json.WriteBoolean("recovered", false);
        json.WriteString("webui_url", info.WebuiUrl ?? "");
        json.WriteStrings("capabilities", info.Capabilities.Select(capability =>
            Encoding.UTF8.GetString(FrameworkCapabilityTypeNames.Of(Known(capability.Type), v1: false))));

        static FrameworkCapabilityType Known(FrameworkCapabilityType? type) =>
            type is { } given && Enum.IsDefined(given) ? given : FrameworkCapabilityType.Unknown;
    }
}
