using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Xunit;

namespace MesosOrleans.Tests.Unit.Wire;

/// <summary>Records without their unset fields, against a serializer that has only the codecs of Orleans, as former versions do.</summary>
public sealed class SparseCodecTests : IDisposable
{
    private readonly ServiceProvider _sparse = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private readonly ServiceProvider _plain = new ServiceCollection().AddSerializer()
        .PostConfigure<TypeManifestOptions>(options => options.FieldCodecs.RemoveWhere(codec => codec.Assembly == typeof(TaskInfo).Assembly)).BuildServiceProvider();

    private readonly Random _random = new(1);

    public static TheoryData<Type> Marked => [.. typeof(TaskInfo).Assembly.GetTypes().Where(type => type.IsDefined(typeof(SparseAttribute), inherit: false))];

    private Serializer Sparse => _sparse.GetRequiredService<Serializer>();

    private Serializer Plain => _plain.GetRequiredService<Serializer>();

    public void Dispose()
    {
        _sparse.Dispose();
        _plain.Dispose();
    }

    [Theory, MemberData(nameof(Marked))]
    public void Every_field_arrives_both_ways_whichever_others_are_set(Type type)
    {
        var sent = Many(type, 300);
        sent.SetValue(sent.GetValue(0), 299);
        sent.SetValue(null, 1);

        Assert.Equal(Contents.Of(sent), Contents.Of(Plain.Deserialize<object>(Sparse.SerializeToArray<object>(sent))));
        Assert.Equal(Contents.Of(sent), Contents.Of(Sparse.Deserialize<object>(Plain.SerializeToArray<object>(sent))));
    }

    [Fact]
    public void What_is_unset_is_not_written()
    {
        var status = new TaskStatus { TaskId = new TaskId("t"), State = TaskState.Running };
        AgentFact fact = new AgentFact.Updated(new StatusUpdate { FrameworkId = new FrameworkId("f"), Status = status, Uuid = Guid.Empty });

        // Thirteen fields, of at least two bytes each.
        Assert.InRange(Plain.SerializeToArray(fact).Length - Sparse.SerializeToArray(fact).Length, 26, 100);
    }

    private Array Many(Type type, int count)
    {
        var items = Array.CreateInstance(type, count);
        for (var i = 0; i < count; i++)
            items.SetValue(Any(type), i);
        return items;
    }

    private object Any(Type type) => type.Name switch
    {
        "Nullable`1" => Any(type.GenericTypeArguments[0]),
        "ImmutableArray`1" => ImmutableArray.CreateRange((dynamic)Many(type.GenericTypeArguments[0], _random.Next(3))),
        nameof(String) => new string('x', _random.Next(3)),
        nameof(Guid) => Slaves.ASlave.Uuid(_random.Next(3)),
        nameof(TimeSpan) => TimeSpan.FromSeconds(_random.Next(3)),
        nameof(DateTimeOffset) => DateTimeOffset.UnixEpoch.AddDays(_random.Next(3)),
        nameof(Resources) => Resources.Parse($"cpus:{_random.Next(3)}"),
        nameof(Attributes) => Attributes.Parse($"rack:{_random.Next(3)}"),
        _ when type.IsEnum => Enum.ToObject(type, _random.Next(3)),
        _ when type.IsPrimitive => Convert.ChangeType(_random.Next(3), type, null),
        _ when type.IsAbstract => Any(_random.GetItems(type.GetNestedTypes(), 1)[0]),
        _ => Record(type),
    };

    private object Record(Type type)
    {
        var record = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in type.GetProperties().Where(property => property.CanWrite))
        {
            if (new NullabilityInfoContext().Create(field).ReadState != NullabilityState.Nullable || _random.Next(2) == 0)
                field.SetValue(record, Any(field.PropertyType));
        }

        return record;
    }
}
