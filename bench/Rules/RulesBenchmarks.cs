using System.Diagnostics.CodeAnalysis;
using BenchmarkDotNet.Attributes;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;

namespace MesosOrleans.Bench.Rules;

/// <summary>The pure rules that run for each task, offer or registration, one at a time. BenchmarkDotNet runs the methods.</summary>
[SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "BenchmarkDotNet calls methods of an instance.")]
public class RulesBenchmarks
{
    private const int Slaves = 1000;

    private static readonly Resources Total = Resources.Parse("cpus:16;mem:65536;disk:1048576;ports:[31000-32000]");
    private static readonly Resources Task = Resources.Parse("cpus:0.1;mem:32");

    private static readonly OfferId Offer = new("O-1");
    private static readonly FrameworkRole Holder = FrameworkRole.Of(new FrameworkId("F-1"), null);

    private static readonly SchedulerEventMessage Update = new()
    {
        Type = SchedulerEventType.Update,
        Update = new UpdateMessage(new TaskStatusMessage
        {
            TaskId = new TaskId("task-12345"),
            State = ToldState.Running,
            SlaveId = new SlaveId("20261224-001544-16777343-45113-2342-0"),
            Timestamp = 1766534400.5,
            Uuid = Guid.Parse("7cdfc821-950c-4ce6-9d54-3de0e1d4d001"),
        }),
    };

    private static readonly byte[] UpdateJson = SchedulerEventMessageCodec.Instance.ToJson(Update, Dialect.V1);
    private static readonly byte[] UpdateProtobuf = SchedulerEventMessageCodec.Instance.ToProtobuf(Update, Dialect.V1);

    private static readonly RegistryEntry Admission = new RegistryEntry.Operations(
        [new RegistryOperation.Admit(Guid.Empty, Guid.Empty, new SlaveInfo { Hostname = "host", Resources = Total, Id = new SlaveId("S-1") })]);

    private static readonly AgentFact[] Updates = [.. Enumerable.Range(0, 40).Select(i => new AgentFact.Updated(new StatusUpdate
    {
        FrameworkId = Holder.FrameworkId,
        SlaveId = new SlaveId("S-1"),
        Uuid = Guid.Empty,
        Status = new TaskStatus { TaskId = new TaskId($"task-{i}"), State = TaskState.Running, SlaveId = new SlaveId("S-1"), Source = TaskStatusSource.Slave },
    }))];

    private readonly Serializer _sparse = new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();
    private readonly Serializer _plain = new ServiceCollection().AddSerializer()
        .PostConfigure<TypeManifestOptions>(options => options.FieldCodecs.RemoveWhere(codec => codec.Assembly == typeof(AgentFact).Assembly))
        .BuildServiceProvider().GetRequiredService<Serializer>();

    private readonly SlaveLedger _ledger = new();
    private readonly AllocatorBench _allocator = new(Slaves, frameworks: 20, roles: 4);
    private readonly RegistryCodecStore _codec = new(new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer<SlaveInfo>>());

    /// <summary>Before each of them.</summary>
    [GlobalSetup]
    public void Setup() => _ledger.Reset(Total);

    /// <summary>All of 1,000 slaves to 20 frameworks, each of which refuses half of them.</summary>
    [Benchmark]
    public int Allocate() => _allocator.Allocate();

    /// <summary>A task leaves a slave.</summary>
    [Benchmark]
    public Resources Subtract() => Total - Task;

    /// <summary>A task comes to a slave.</summary>
    [Benchmark]
    public Resources Add() => Total + Task;

    /// <summary>Whether an offer has room.</summary>
    [Benchmark]
    public bool Contains() => Total.Contains(Task);

    /// <summary>The account of a slave: an offer is made, a task takes it and ends.</summary>
    [Benchmark]
    public bool Account()
    {
        var isOffered = _ledger.TryOffer(Offer, Holder, Task);
        _ledger.Take(Offer);
        _ledger.Use(Holder, Task);
        _ledger.Release(Holder, Task);
        return isOffered;
    }

    /// <summary>An update as an event of the scheduler API.</summary>
    [Benchmark]
    public byte[] WriteJson() => SchedulerEventMessageCodec.Instance.ToJson(Update, Dialect.V1);

    /// <summary>The same back.</summary>
    [Benchmark]
    public object ReadJson() => SchedulerEventMessageCodec.Instance.FromJson(UpdateJson, Dialect.V1);

    /// <summary>The same in protobuf.</summary>
    [Benchmark]
    public byte[] WriteProtobuf() => SchedulerEventMessageCodec.Instance.ToProtobuf(Update, Dialect.V1);

    /// <summary>The same back.</summary>
    [Benchmark]
    public object ReadProtobuf() => SchedulerEventMessageCodec.Instance.FromProtobuf(UpdateProtobuf, Dialect.V1);

    /// <summary>Forty updates from one program to another: written and read.</summary>
    [Benchmark]
    public object? PassUpdates() => _sparse.Deserialize<AgentFact[]>(_sparse.SerializeToArray(Updates));

    /// <summary>Its baseline: the same with all their unset fields, as the codecs of Orleans write them.</summary>
    [Benchmark]
    public object? PassWholeUpdates() => _plain.Deserialize<AgentFact[]>(_plain.SerializeToArray(Updates));

    /// <summary>An admission as an entry of the registry's log.</summary>
    [Benchmark]
    public int EncodeEntry() => _codec.Encode(Admission).Length;
}
