using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.IO.Pipelines;
using System.Net.Http.Headers;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Tasks;

/// <summary>Runs the tasks of <see cref="TasksBench"/> by way of the scheduler API of Mesos 1.x: every update is acknowledged by a request of its own, as clients do.</summary>
/// <param name="master"><c>HOST:PORT</c>.</param>
/// <param name="count">How many tasks.</param>
/// <param name="inFlightMax">How many at a time.</param>
/// <param name="format">Of calls and events.</param>
internal sealed class HttpTasksBench(string master, int count, int inFlightMax, MessageFormat format) : IDisposable
{
    private const string Path = "/api/v1/scheduler";
    private const int Acknowledging = 64;
    private const int Launching = 4;
    private const int RecordMax = 64 << 20;
    private const int WarmCount = 10_000;
    private const int Turns = 10;

    private static readonly Resources Each = Resources.Parse("cpus:0.1;mem:1");

    private readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };
    private readonly BlockingCollection<SchedulerCallMessage> _acknowledgements = [];
    private readonly BlockingCollection<SchedulerCallMessage> _launches = [];
    private readonly Queue<OfferMessage> _offers = new();
    private FrameworkId _framework;
    private string _stream = "";
    private long _begin;
    private int _launched;
    private int _ended;

    /// <summary>
    /// Runs as many tasks in each form, and through the SDK: in turns, since other work of the machine comes and goes, and the figures are the medians of the turns. All have run before: what is compared is what
    /// a cluster does that is up for a while, and not how fast code is compiled.
    /// </summary>
    public static async Task<JsonObject> Compare(MasterConnection connection, BenchProgram silo, int count, int inFlightMax, CancellationToken cancel)
    {
        var formats = Enum.GetValues<MessageFormat>();
        foreach (var format in formats)
            await Rate(silo.Master, Math.Min(count, WarmCount), inFlightMax, format, cancel);
        var each = Math.Max(1, count / Turns);
        var (sdk, others) = (new Percentiles(), formats.ToDictionary(format => format, _ => (Rate: new Percentiles(), Ratio: new Percentiles(), Silo: new Percentiles())));
        for (var turn = 0; turn < Turns; turn++)
        {
            var rate = each / (await new TasksBench(connection, each, inFlightMax, null).Run(cancel)).Seconds;
            sdk.Add(rate);
            foreach (var format in formats)
            {
                var before = silo.CpuSeconds;
                var http = await Rate(silo.Master, each, inFlightMax, format, cancel);
                others[format].Rate.Add(http);
                others[format].Ratio.Add(http / rate);
                others[format].Silo.Add(1e6 * (silo.CpuSeconds - before) / each);
            }
        }

        var figures = new JsonObject { ["sdk_tasks_per_s"] = sdk.At(0.5) };
        foreach (var (format, (rate, ratio, cpu)) in others)
        {
            var name = format.ToString().ToLowerInvariant();
            figures[$"{name}_tasks_per_s"] = rate.At(0.5);
            figures[$"{name}_ratio"] = ratio.At(0.5);
            figures[$"{name}_silo_us"] = cpu.At(0.5);
        }

        return figures;
    }

    /// <returns>Seconds from the first launch to the last acknowledged end.</returns>
    public async Task<double> Run(CancellationToken cancel)
    {
        using var answer = await Subscribe(cancel);
        _stream = answer.Headers.GetValues("Mesos-Stream-Id").Single();
        var calling = Task.WhenAll(Call(_acknowledgements, Acknowledging, cancel), Call(_launches, Launching, cancel));
        var events = PipeReader.Create(await answer.Content.ReadAsStreamAsync(cancel));
        while (_ended < count)
        {
            var read = await events.ReadAsync(cancel);
            var left = read.Buffer;
            while (RecordIo.TryTake(ref left, RecordMax, out var record))
                Take(SchedulerEventMessageCodec.Instance.Read(record.IsSingleSegment ? record.FirstSpan : record.ToArray(), format, Dialect.V1));
            events.AdvanceTo(left.Start, left.End);
            if (read.IsCompleted)
                throw new InvalidOperationException("the stream ended before the tasks did");
            Launch();
        }

        _acknowledgements.CompleteAdding();
        _launches.CompleteAdding();
        await calling;
        var seconds = Stopwatch.GetElapsedTime(_begin).TotalSeconds;
        using var last = Open();
        last.Send(Write(Of(SchedulerCallType.Teardown)));
        last.Receive();
        return seconds;
    }

    public void Dispose()
    {
        _http.Dispose();
        _acknowledgements.Dispose();
        _launches.Dispose();
    }

    /// <returns>Tasks a second.</returns>
    public static async Task<double> Rate(string master, int count, int inFlightMax, MessageFormat format, CancellationToken cancel)
    {
        using var bench = new HttpTasksBench(master, count, inFlightMax, format);
        return count / await bench.Run(cancel);
    }

    /// <summary>How many tasks fit. What ends while an offer is held comes as a small offer of its own.</summary>
    public static int Capacity(OfferMessage offer) =>
        (int)Math.Round(10 * offer.Resources.Where(resource => resource.Name == "cpus").Sum(resource => resource.Scalar!.Value));

    private void Take(SchedulerEventMessage happening)
    {
        if (happening.Subscribed is { } subscribed)
            _framework = subscribed.FrameworkId;
        foreach (var offer in happening.Offers?.Offers ?? [])
            _offers.Enqueue(offer);
        if (happening.Error is { } error)
            throw new InvalidOperationException(error.Message);
        if (happening.Update?.Status is not { } status)
            return;
        if (status.State is not (ToldState.Staging or ToldState.Starting or ToldState.Running or ToldState.Finished))
            throw new InvalidOperationException($"task {status.TaskId} is {status.State}: {status.Message}");
        _ended += status.State is ToldState.Finished ? 1 : 0;
        if (status.Uuid is { } uuid)
            _acknowledgements.Add(Of(SchedulerCallType.Acknowledge) with { Acknowledge = new AcknowledgeMessage(status.SlaveId!.Value, status.TaskId, ImmutableCollectionsMarshal.AsImmutableArray(uuid.ToByteArray(bigEndian: true))) });
    }

    private void Launch()
    {
        while (_offers.Count > 0 && Math.Min(inFlightMax - (_launched - _ended), count - _launched) is > 0 and var free)
        {
            _begin = _begin == 0 ? Stopwatch.GetTimestamp() : _begin;
            var offer = _offers.Dequeue();
            free = Math.Min(free, Capacity(offer));
            var tasks = Enumerable.Range(_launched, free).Select(number => number.ToString(CultureInfo.InvariantCulture)).Select(id => new TaskInfo
            {
                Name = "bench",
                TaskId = new TaskId(id),
                SlaveId = offer.SlaveId,
                Resources = Each,
                Command = new CommandInfo { Value = "true" },
            });
            _launched += free;
            var operation = new OperationMessage { Type = OperationType.Launch, Launch = new LaunchTasksMessage { TaskInfos = [.. tasks] } };
            _launches.Add(Of(SchedulerCallType.Accept) with { Accept = new AcceptMessage { OfferIds = [offer.Id], Operations = [operation], Filters = Filters.None } });
        }
    }

    private SchedulerCallMessage Of(SchedulerCallType type) => new() { Type = type, FrameworkId = _framework };

    /// <summary>Posts what waits, as the event loop of a client does: each call is a request of its own, on a connection that has no other under way.</summary>
    private Task Call(BlockingCollection<SchedulerCallMessage> calls, int connections, CancellationToken cancel) => Task.Factory.StartNew(
        () =>
        {
            var callers = Enumerable.Range(0, connections).Select(_ => Open()).ToArray();
            while (calls.TryTake(out var call, Timeout.Infinite, cancel))
            {
                var sent = 0;
                do
                    callers[sent++].Send(Write(call));
                while (sent < connections && calls.TryTake(out call));
                foreach (var caller in callers.AsSpan(0, sent))
                    caller.Receive();
            }

            foreach (var caller in callers)
                caller.Dispose();
        },
        cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private HttpCaller Open() => new(master, Path, $"Content-Type: {format.ContentType()}\r\nMesos-Stream-Id: {_stream}\r\n");

    private byte[] Write(SchedulerCallMessage call) => SchedulerCallMessageCodec.Instance.Write(call, format, Dialect.V1);

    private async Task<HttpResponseMessage> Subscribe(CancellationToken cancel)
    {
        var subscribe = new SchedulerCallMessage { Type = SchedulerCallType.Subscribe, Subscribe = new SubscribeMessage(new FrameworkInfo { Name = "bench", User = "root" }) };
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{master}{Path}")
        {
            Content = new ByteArrayContent(SchedulerCallMessageCodec.Instance.Write(subscribe, format, Dialect.V1)),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue(format.ContentType());
        request.Headers.Accept.ParseAdd(format.ContentType());
        return (await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel)).EnsureSuccessStatusCode();
    }
}
