using System.Buffers;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.Log;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Unit.Wire;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Released;

/// <summary>
/// What released versions have written (entries of the log, state of grains, checkpoints, messages between programs) is read by this one: <c>VERSION.txt</c> beside this file has a name and the bytes on each line. With
/// <c>UPDATE_GOLDEN=1</c> the forms that the file of this version does not have yet are added to it; what stands there is never written again.
/// </summary>
public sealed class ReleasedFormsTests : IDisposable
{
    private static readonly string Folder = Path.Combine(Repository.Root, "tests/Unit/Released");

    private readonly ServiceProvider _services = new ServiceCollection().AddSerializer().BuildServiceProvider();
    private readonly Dictionary<string, Form> _forms;

    public ReleasedFormsTests()
    {
        var serializer = _services.GetRequiredService<Serializer>();
        var registry = new RegistryCodecStore(_services.GetRequiredService<Serializer<SlaveInfo>>());
        _forms = new Dictionary<string, Form>
        {
            ["log.operations"] = Form.Of(ReleasedSamples.Operations, entry => registry.Encode(entry).ToArray(), bytes => registry.Decode(bytes)),
            ["log.snapshot"] = Form.Of(ReleasedSamples.Piece, entry => registry.Encode(entry).ToArray(), bytes => registry.Decode(bytes)),
            ["log.ensemble"] = Form.Of(
                Ensemble.First(new Guid("11111111-2222-3333-4444-555555555555"), ["a:1/m", "b:1/m", "c:1/m"]).Without("b:1/m"),
                ensemble => System.Text.Encoding.UTF8.GetBytes(LogText.Write(ensemble)), bytes => LogText.ReadEnsemble(System.Text.Encoding.UTF8.GetString(bytes))),
            ["state.framework"] = Serialized(ReleasedSamples.State),
            ["state.frameworks"] = Serialized(ReleasedSamples.Index),
            ["checkpoint.slave"] = Framed(CheckpointKind.Slave, ReleasedSamples.Slave),
            ["checkpoint.framework"] = Framed(CheckpointKind.Framework, ReleasedSamples.Framework),
            ["checkpoint.executor"] = Framed(CheckpointKind.Executor, ReleasedSamples.Executor),
            ["checkpoint.task"] = Framed(CheckpointKind.Task, ReleasedSamples.Task),
            ["checkpoint.update"] = Framed(CheckpointKind.Update, ReleasedSamples.Update),
            ["checkpoint.journal"] = Form.Of(ReleasedSamples.Update, Journal, bytes => CheckpointCodecStore.Record(
                (CheckpointReading.Whole)CheckpointFrame.Read(TaskJournal.Tasks(TaskJournal.Entries(bytes)).Single().Records.Single())).Update!),
            ["message.registration"] = Serialized(ReleasedSamples.Registration),
            ["message.facts"] = Serialized(ReleasedSamples.Facts),
        };

        Form Serialized<T>(T sample) => Form.Of(sample, value => serializer.SerializeToArray(value), bytes => serializer.Deserialize<T>(bytes));
    }

    public static TheoryData<string> Versions => [.. Directory.GetFiles(Folder, "*.txt").Select(path => Path.GetFileNameWithoutExtension(path))];

    private static string Current => typeof(SlaveInfo).Assembly.GetName().Version!.ToString(3);

    public void Dispose() => _services.Dispose();

    [Theory, MemberData(nameof(Versions))]
    public void What_a_version_has_written_is_read_with_everything_in_it(string version)
    {
        foreach (var (name, bytes) in Kept(version))
        {
            Assert.True(_forms.TryGetValue(name, out var form), $"{version}.txt has {name}, which no sample is of any more");
            Assert.Equal($"{name}: {Contents.Of(form!.Sample)}", $"{name}: {Contents.Of(form.Read(bytes))}");
        }
    }

    [Fact]
    public void Every_form_of_this_version_is_kept()
    {
        var path = Path.Combine(Folder, $"{Current}.txt");
        var missing = _forms.Keys.Except(File.Exists(path) ? Kept(Current).Select(one => one.Name) : []).Order(StringComparer.Ordinal).ToList();
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            File.AppendAllLines(path, missing.Select(name => $"{name} {Convert.ToBase64String(_forms[name].Written)}"));
            missing.Clear();
        }

        Assert.True(missing.Count == 0, $"{path} lacks {string.Join(", ", missing)}: run this test once with UPDATE_GOLDEN=1");
    }

    private static IEnumerable<(string Name, byte[] Bytes)> Kept(string version) =>
        File.ReadLines(Path.Combine(Folder, $"{version}.txt")).Select(line => line.Split(' ')).Select(words => (words[0], Convert.FromBase64String(words[1])));

    /// <summary>Of a task that is history, and one that is not.</summary>
    private static byte[] Journal(StatusUpdate update)
    {
        var journal = new ArrayBufferWriter<byte>();
        TaskJournal.Add(journal, new TaskId("över"), CheckpointCodecStore.Frame(update.Uuid));
        TaskJournal.Add(journal, update.Status.TaskId, CheckpointCodecStore.Frame(CheckpointKind.Update, update));
        TaskJournal.Add(journal, new TaskId("över"), []);
        return journal.WrittenSpan.ToArray();
    }

    private static Form Framed<T>(CheckpointKind kind, T sample) => Form.Of(
        sample,
        message => CheckpointCodecStore.Frame(kind, message),
        bytes => CheckpointFrame.Read(bytes) is CheckpointReading.Whole whole && whole.Kind == kind
            ? CheckpointCodecStore.Message<T>(whole.Payload)
            : throw new InvalidDataException($"it is no whole frame of kind {kind}"));

    /// <param name="Sample">What each version has written.</param>
    /// <param name="Written">The sample, as this version writes it.</param>
    /// <param name="Read">As this version reads.</param>
    private sealed record Form(object? Sample, byte[] Written, Func<byte[], object?> Read)
    {
        public static Form Of<T>(T sample, Func<T, byte[]> write, Func<byte[], T> read) => new(sample, write(sample), bytes => read(bytes));
    }
}
