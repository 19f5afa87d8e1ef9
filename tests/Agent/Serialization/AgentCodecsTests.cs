using System.Reflection;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Xunit;

namespace MesosOrleans.Tests.Agent.Serialization;

/// <summary>Compares the agent's serializer, managed and native, with the one that Orleans sets up in silos and released agents.</summary>
public sealed class AgentCodecsTests
{
    private const int ValuesPerType = 20;

    private static readonly ServiceProvider Services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private static readonly Serializer Orleans = Services.GetRequiredService<Serializer>();

    private static readonly Dictionary<string, Type> StoredTypes = new()
    {
        ["checkpoint.slave"] = typeof(SlaveInfo),
        ["checkpoint.framework"] = typeof(FrameworkInfo),
        ["checkpoint.executor"] = typeof(ExecutorInfo),
        ["checkpoint.task"] = typeof(TaskInfo),
        ["checkpoint.update"] = typeof(StatusUpdate),
        ["message.registration"] = typeof(AgentRegistration),
        ["message.facts"] = typeof(Batch<AgentFact>),
    };

    [Fact]
    public void The_agent_writes_the_same_bytes_as_Orleans() => Assert.All(RandomMessages(), message => Assert.Equal(
        RecodeProgram.Write(Orleans, message.Type, message.Value),
        RecodeProgram.Write(AgentCodecs.Serializer, message.Type, message.Value)));

    [Fact]
    public void The_agent_reads_the_same_values_as_Orleans() =>
        Assert.All(Samples(), sample => Assert.Equal(Recode(Orleans, sample), Recode(AgentCodecs.Serializer, sample)));

    [Fact]
    public async Task The_native_agent_reads_and_writes_every_type_and_every_released_form_as_Orleans_does()
    {
        using var folder = new TemporaryFolder();
        var samples = Samples();
        var input = folder.File("input", string.Concat(samples.Select(one => $"{one.Type} {Convert.ToBase64String(one.Bytes)}\n")));

        await using var agent = TestProgram.StartCommand(
            ["/bin/sh", "-c", "exec \"$0\" \"$1\" < \"$2\"", await NativeAgent.Build(), RecodeProgram.Word, input]);

        Assert.True(await agent.Exit() == 0, agent.Errors);
        Assert.Equal(samples.Select(sample => Recode(Orleans, sample)), agent.Printed.Split('\n'));
    }

    [Fact]
    public void The_agent_numbers_the_well_known_types_as_Orleans_does()
    {
        var ours = new TypeManifestOptions();
        var theirs = Services.GetRequiredService<IOptions<TypeManifestOptions>>().Value;

        WellKnownTypeIds.AddTo(ours);

        // The others are the envelopes of grain calls.
        Assert.Equal(theirs.WellKnownTypeIds.Where(known => known.Key < 100).ToDictionary(), ours.WellKnownTypeIds);
    }

    [Fact]
    public void A_field_of_a_later_release_is_skipped_even_if_the_agent_does_not_know_its_type()
    {
        var later = new LaterRequest("silo:5050", new List<Uri> { new("http://silo.example/") }, DayOfWeek.Friday);

        var read = AgentCodecs.Serializer.Deserialize<Links.MoveRequest>(Orleans.SerializeToArray(later));

        Assert.Equal(new Links.MoveRequest("silo:5050"), read);
    }

    /// <summary>In native code, a second lookup can return other objects if two threads raced in the first, and then it fails.</summary>
    [Fact]
    public void Making_a_codec_again_does_not_look_up_its_constructor_again()
    {
        var table = AgentCodecs.CreateTable();
        var provider = table.Build().SessionPool.CodecProvider;
        var codecs = table.Types.Where(type => !type.IsInterface).Select(type => provider.GetCodec(type).GetType());

        Assert.All(codecs, codec =>
        {
            var watched = new WatchedType(codec);
            ActivatorUtilities.CreateInstance(table, watched);
            var lookups = watched.ConstructorLookups;

            Assert.IsType(codec, ActivatorUtilities.CreateInstance(table, watched));
            Assert.Equal(lookups, watched.ConstructorLookups);
        });
    }

    private static string Recode(Serializer reader, Sample sample)
    {
        var value = RecodeProgram.Read(reader, sample.Type, sample.Bytes);
        return Convert.ToBase64String(RecodeProgram.Write(Orleans, sample.Type, value));
    }

    private static List<Sample> Samples()
    {
        var made = RandomMessages().Select(message => new Sample(message.Type, RecodeProgram.Write(Orleans, message.Type, message.Value)));
        var released = Directory.GetFiles(Path.Combine(Repository.Root, "tests/Unit/Released"), "*.txt").SelectMany(Released).ToList();
        Assert.NotEmpty(released);
        return [.. made, .. released];
    }

    private static IEnumerable<(Type Type, object? Value)> RandomMessages()
    {
        var values = new RandomValues(new Random(1));
        var types = AgentCodecs.CreateTable().Types.SelectMany(type => Enumerable.Repeat(type, ValuesPerType));
        return types.Select(type => (type, values.Of(type)));
    }

    private static IEnumerable<Sample> Released(string file)
    {
        foreach (var words in File.ReadLines(file).Select(line => line.Split(' ')).Where(words => StoredTypes.ContainsKey(words[0])))
        {
            var bytes = Convert.FromBase64String(words[1]);
            var isFramed = words[0].StartsWith("checkpoint.", StringComparison.Ordinal);
            var payload = isFramed ? ((CheckpointReading.Whole)CheckpointFrame.Read(bytes)).Payload.ToArray() : bytes;
            yield return new(StoredTypes[words[0]], payload);
        }
    }

    private sealed record Sample(Type Type, byte[] Bytes);

    private sealed class WatchedType(Type type) : TypeDelegator(type)
    {
        public int ConstructorLookups { get; private set; }

        public override ConstructorInfo[] GetConstructors(BindingFlags bindingAttr)
        {
            ConstructorLookups++;
            return base.GetConstructors(bindingAttr);
        }
    }

    [GenerateSerializer, Alias("tests.LaterRequest")]
    internal sealed record LaterRequest([property: Id(0)] string Master, [property: Id(1)] object Named, [property: Id(2)] object Numbered);
}
