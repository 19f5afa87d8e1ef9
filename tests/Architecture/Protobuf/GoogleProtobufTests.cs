using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using CsCheck;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>Compares the generated protobuf codecs with Google.Protobuf, which follows Mesos's own schema.</summary>
public sealed class GoogleProtobufTests
{
    private static readonly Schema V0 = new(Dialect.V0), V1 = new(Dialect.V1);

    private static readonly Type[] Records = [.. ProductTypes.All.Where(Binding.IsRecord)];

    /// <summary>The outermost records and their messages. The tests find all other records through the fields of these.</summary>
    private static readonly (Schema Schema, string Record, string Message)[] Roots =
    [
        (V1, "SchedulerCallMessage", "scheduler.Call"), (V1, "SchedulerEventMessage", "scheduler.Event"),
        (V1, "ExecutorCall", "executor.Call"), (V1, "ExecutorEventMessage", "executor.Event"),
        (V1, "MasterCall", "master.Call"), (V1, "MasterResponse", "master.Response"), (V1, "MasterEvent", "master.Event"),
        (V1, "AgentCall", "agent.Call"), (V1, "AgentResponse", "agent.Response"),
        (V1, "ProcessResponse", "master.Response"), (V1, "ProcessResponse", "agent.Response"),
        (V1, "Offer", "Offer"), (V1, "AttributeMessage", "Attribute"),
        (V0, "ContainerizerLaunch", "containerizer.Launch"), (V0, "ContainerizerUpdate", "containerizer.Update"),
        (V0, "ContainerizerWait", "containerizer.Wait"), (V0, "ContainerizerDestroy", "containerizer.Destroy"),
        (V0, "ContainerizerUsage", "containerizer.Usage"), (V0, "ContainerizerTermination", "containerizer.Termination"),
        (V0, "ContainerizerContainers", "containerizer.Containers"), (V0, "ResourceStatistics", "ResourceStatistics"),
        (V0, "StatusUpdate", "internal.StatusUpdate"), (V0, "TaskSummary", "Task"), (V0, "Offer", "Offer"), (V0, "Filters", "Filters"),
        (V0, "FrameworkInfo", "FrameworkInfo"), (V0, "SlaveInfo", "SlaveInfo"), (V0, "ResourceRequest", "Request"),
        (V0, "DriverSubscribeCall", "scheduler.Call"), (V0, "ResourceStateMessage", "internal.slave.ResourceState"), .. LibprocessRoots(),
    ];

    private static readonly List<(Schema Schema, Type Record, string Message)> Pairs = FindPairs();

    [Fact]
    public void Every_record_is_reached_from_the_roots() => Assert.Empty(Records.Except(Pairs.Select(pair => pair.Record)));

    [Fact]
    public void Every_property_and_enum_value_is_in_the_schema()
    {
        var unknown = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (schema, record, message) in Pairs)
        {
            var bindings = Binding.Of(schema, record, message);
            unknown.UnionWith(Binding.WireProperties(record, schema.Dialect).Except(bindings.Select(binding => binding.Property))
                .Select(property => $"{message}.{property.Name}"));
            unknown.UnionWith(
                from binding in bindings
                where binding.ItemType.IsEnum
                from Enum value in Enum.GetValues(binding.ItemType)
                where !schema[binding.Field.Type]
                    .Any(row => $"{row.Number}" == $"{value:D}" && Schema.SameName(row.Name, Binding.WireName(value)))
                select $"{binding.Field.Type}.{value}");
        }

        unknown.SymmetricExceptWith(Deviations.Extensions);
        Assert.True(unknown.Count == 0, $"The records and the schema disagree on: {string.Join(", ", unknown)}");
    }

    [Theory, InlineData(Dialect.V0), InlineData(Dialect.V1)]
    public void Each_codec_reads_what_Google_writes_and_writes_what_Google_reads(Dialect dialect)
    {
        var schema = dialect == Dialect.V1 ? V1 : V0;
        var generator = new MessageGenerator(schema);
        var compare = typeof(GoogleProtobufTests).GetMethod(nameof(Compare), BindingFlags.NonPublic | BindingFlags.Static)!;

        // Each nested record has its own turn, so shallow messages cover every field.
        foreach (var (_, record, message) in Pairs.Where(pair => pair.Schema == schema))
        {
            var check = compare.MakeGenericMethod(record).CreateDelegate<Action<Schema, string, Gen<DynamicMessage>>>();
            check(schema, message, generator.Message(message, record, depth: 1));
        }
    }

    private static void Compare<T>(Schema schema, string type, Gen<DynamicMessage> messages) where T : notnull
    {
        var codec = (MessageCodec<T>)typeof(T).Assembly.GetType($"{typeof(T).FullName}Codec")!.GetField("Instance")!.GetValue(null)!;
        var assert = new RecordAssert(schema);
        Gen.Select(messages, Gen.Bool).Sample((message, packed) =>
        {
            var record = codec.FromProtobuf(message.ToBytes(packed), schema.Dialect);
            assert.Matches(type, message, record);

            ClearRawBytes(record);
            var written = codec.ToProtobuf(record, schema.Dialect);
            var parsed = DynamicMessage.Parse(schema, type, written);
            assert.Matches(type, parsed, record);
            Assert.Equal(parsed.ToBytes(packed: false), written);
        }, threads: 1, print: sample => $"{typeof(T).Name} as {type}: {sample}");
    }

    /// <summary>Some records keep the bytes that they were read from and write those back, which would bypass their writers.</summary>
    private static void ClearRawBytes(object? value)
    {
        if (value is IList list and not ImmutableArray<byte>)
        {
            foreach (var item in list)
                ClearRawBytes(item);
        }
        else if (value is not null && Records.Contains(value.GetType()))
        {
            foreach (var property in value.GetType().GetProperties().Where(property => property.CanWrite))
            {
                if (property.PropertyType != typeof(ImmutableArray<byte>))
                    ClearRawBytes(property.GetValue(value));
                else if (property.GetCustomAttribute<WireAttribute>() is { Raw: true })
                    property.SetValue(value, ImmutableArray<byte>.Empty);
            }
        }
    }

    /// <summary>Each message type of libprocess names its own message.</summary>
    private static IEnumerable<(Schema, string, string)> LibprocessRoots() =>
        from field in ProductTypes.All.SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.Static))
        where field.FieldType.Name == "MessageType`1"
        let name = (string)field.FieldType.GetProperty("Name")!.GetValue(field.GetValue(null))!
        where name.StartsWith("mesos.internal.", StringComparison.Ordinal)
        select (V0, field.FieldType.GenericTypeArguments[0].Name, name["mesos.".Length..]);

    private static List<(Schema, Type, string)> FindPairs()
    {
        var pairs = Roots.Select(root => (root.Schema, Records.Single(type => type.Name == root.Record), root.Message)).ToList();
        for (var i = 0; i < pairs.Count; i++)
        {
            var (schema, record, message) = pairs[i];
            var nested = Binding.Of(schema, record, message).Where(binding => Binding.IsRecord(binding.ItemType));
            pairs = [.. pairs.Union(nested.Select(binding => (schema, binding.ItemType, (binding.Wrapped ?? binding.Field).Type)))];
        }

        return pairs;
    }
}
