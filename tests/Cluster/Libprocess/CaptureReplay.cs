using System.Text;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Wire;

namespace MesosOrleans.Tests.Cluster.Libprocess;

/// <summary>
/// Plays the schedulers of the captures against a cluster: it sends their bytes with this cluster's IDs, and waits for what a real
/// master or slave told them. Offers are taken as launches need them, because their number depends on timing.
/// </summary>
internal sealed class CaptureReplay(string master, string executorCommand) : IAsyncDisposable
{
    private readonly Dictionary<string, TestDriver> _drivers = [];

    // Bytes as Latin-1.
    private readonly Dictionary<string, string> _replacements = new()
    {
        ["root"] = Environment.UserName,
        ["exec /opt/sample/mesos019/b/probe executor"] = Text(Encoding.UTF8.GetBytes(executorCommand)),
    };

    /// <summary>The updates, messages and errors that arrived as they did in the captures.</summary>
    public List<string> Matched { get; } = [];

    public async Task Play(params string[] files)
    {
        foreach (var message in files.SelectMany(CapturedMessage.Read))
        {
            await (DriverOf(message.From) is { } from ? Send(from, message)
                : DriverOf(message.To) is { } to ? Expect(to, message)
                : Task.CompletedTask);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var driver in _drivers.Values)
        {
            await driver.DisposeAsync();
        }
    }

    private TestDriver? DriverOf(string pid) => !pid.StartsWith("scheduler", StringComparison.Ordinal) ? null
        : _drivers.GetValueOrDefault(pid) ?? (_drivers[pid] = new TestDriver(master, isLegacy: true));

    private async Task Send(TestDriver driver, CapturedMessage message)
    {
        if (message.Name == SchedulerMessages.LaunchTasks.Name)
        {
            var launch = SchedulerMessages.LaunchTasks.Read(message.Body);
            var offer = await driver.Offer(it => it.Resources.Any(resource => resource is { Name: "cpus", Scalar.Value: >= 1 }));
            // A captured agent and an offer have the same ID, so offers are replaced only in their own fields.
            using var writer = new ProtobufWriter(Dialect.V0);
            var mark = writer.Begin(6);
            writer.String(1, offer.Id.Value);
            writer.End(mark);
            foreach (var task in launch.Tasks)
            {
                _replacements[task.SlaveId.Value] = offer.SlaveId.Value;
            }

            await driver.Peer.Send(message.Name, [.. Rewrite(message.Body, 2, 6), .. writer.Written]);
            return;
        }

        await driver.Peer.Send(message.Name, Rewrite(message.Body));
    }

    private async Task Expect(TestDriver driver, CapturedMessage message)
    {
        if (message.Name == SchedulerMessages.FrameworkRegistered.Name)
        {
            driver.Id = (await driver.Peer.Receive(SchedulerMessages.FrameworkRegistered)).FrameworkId;
            _replacements.TryAdd(SchedulerMessages.FrameworkRegistered.Read(message.Body).FrameworkId.Value, driver.Id.Value);
        }
        else if (message.Name == TaskMessages.StatusUpdate.Name)
        {
            var real = TaskMessages.StatusUpdate.Read(message.Body).Update;
            var ours = (await driver.Reaches(real.Status.TaskId.Value, real.Status.State, acknowledges: false)).Update;
            _replacements[Text(real.Uuid!.Value.ToByteArray(bigEndian: true))] = Text(ours.Uuid!.Value.ToByteArray(bigEndian: true));
            Matched.Add($"{ours.Status.TaskId} {ours.Status.State}");
        }
        else if (message.Name == TaskMessages.ExecutorToFramework.Name || message.Name == SchedulerMessages.FrameworkError.Name)
        {
            var expected = Rewrite(message.Body);
            await driver.Peer.Receive(message.Name, ours => ours.Name == message.Name && ours.Body.Span.SequenceEqual(expected));
            Matched.Add(message.Name.Split('.')[^1]);
        }
    }

    private byte[] Rewrite(ReadOnlySpan<byte> bytes, params int[] droppedFields)
    {
        var text = Text(bytes);
        if (_replacements.TryGetValue(text, out var replacement) || !_replacements.Keys.Any(text.Contains))
        {
            return Encoding.Latin1.GetBytes(replacement ?? text);
        }

        using var writer = new ProtobufWriter(Dialect.V0);
        var reader = new ProtobufReader(bytes, Dialect.V0);
        while (reader.Next() is not 0 and var number)
        {
            if (droppedFields.Contains(number))
                reader.Skip();
            else if (reader.Type == WireType.Length)
                writer.Bytes(number, Rewrite(reader.Span()));
            else if (reader.Type == WireType.Fixed64)
                writer.Double(number, reader.Double());
            else
                writer.UInt64(number, reader.UInt64());
        }

        return writer.Written.ToArray();
    }

    private static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);
}
