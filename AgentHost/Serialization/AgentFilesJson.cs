using System.Text.Json;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Networks;
using MesosOrleans.AgentHost.Routes;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>The agent's files that are stored as JSON with the serializer's default options.</summary>
[JsonSerializable(typeof(NetworkRecord))]
[JsonSerializable(typeof(LinkLease))]
[JsonSerializable(typeof(Volumes.Csi.CsiRecord))]
[JsonSerializable(typeof(JsonElement))]
internal sealed partial class AgentFilesJson : JsonSerializerContext;
