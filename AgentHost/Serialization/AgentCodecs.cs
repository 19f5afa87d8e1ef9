using MesosOrleans.Links;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Values;
using Orleans.Serialization;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>The serializer of the agent's link and checkpoints. The managed agent uses it too, so both write the same bytes.</summary>
[CodecsOf(typeof(LinkProtocol), typeof(LinkFailure))]
[CodecsOf(typeof(SlaveInfo), typeof(FrameworkInfo), typeof(ExecutorInfo), typeof(TaskInfo), typeof(StatusUpdate))]
[CodecsOf(typeof(ResourceCheckpoint))]
// The generator cannot see the private fields that have these types.
[CodecsOf(typeof(AttributeValue[]), typeof(ValueRange[]))]
internal static partial class AgentCodecs
{
    private static readonly Lazy<Serializer> Shared = new(() => CreateTable().Build());

    public static Serializer Serializer => Shared.Value;

    public static CodecTable CreateTable()
    {
        var table = new CodecTable();
        AddCodecs(table);
        return table;
    }

    private static partial void AddCodecs(CodecTable table);
}
