using System.Collections.Concurrent;
using System.Text;
using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Following;
using MesosOrleans.Tasks;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.SandboxFiles;

/// <summary>Prints the logs of a service's copies line by line, and follows them through updates and outages.</summary>
internal sealed class ServiceLogs(MasterHttp master, SlaveHttp slaves, LogView view, bool isPrefixed, string? container)
{
    /// <summary>A longer line is cut, so that a copy without newlines cannot fill the memory.</summary>
    private const int MaxLine = 64 << 10;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(300);

    /// <summary>Both outputs may go to one terminal.</summary>
    private static readonly Lock Gate = new();

    /// <summary>Where the reader of each task has ended. A task that is listed again is read on from there.</summary>
    private readonly ConcurrentDictionary<string, LogPosition> _ends = [];

    private volatile HashSet<string> _live = [];

    /// <summary>Returns false if a copy's log could not be read.</summary>
    public async Task<bool> Print(StateDocument state, IEnumerable<FoundTask> copies, CancellationToken cancel)
    {
        var isWhole = true;
        foreach (var copy in copies.SelectMany(one => Chosen(state, one))) isWhole &= await Copy(state, copy, view.Range, cancel);
        return isWhole;
    }

    /// <summary>Ends when the service is removed, or if asked, when a copy ends for another reason than a change of the service.</summary>
    public async Task Follow(string name, bool endsWithCopy, CancellationToken cancel)
    {
        var readers = new CopyReaders();
        var (version, watched) = ((string?)null, (string?)null);
        for (var isFirst = true; await Find(master, name, cancel) is { } service; isFirst = false)
        {
            _live = [.. service.Tasks.Select(task => task.Id)];
            readers.Observe(_live);
            if (service.Version != version) (version, watched) = (service.Version, null);
            if (endsWithCopy && (service is { Wanted: 0, Tasks: [] } || (watched is not null && !_live.Contains(watched)))) break;
            if (service is { Deployments: [], Tasks: [var only] }) watched = only.Id;

            // A copy can start and crash between two looks.
            var wanted = _live.Append(service.LastTaskFailure?.TaskId).OfType<string>().Select(TaskNames.CopyOf).ToHashSet();
            foreach (var old in isFirst ? wanted.Except(_live) : []) readers.Add(old, Task.CompletedTask);

            // A copy that starts later is printed from its first line.
            var range = isFirst ? view.Range : LogRange.Whole;
            if (!wanted.All(readers.Has)
                && await Task.WhenAny(master.State(cancel)) is { IsCompletedSuccessfully: true, Result: var state })
            {
                foreach (var copy in TaskFinder.All(state, null)
                    .Where(one => wanted.Contains(one.Task.Id) && !readers.Has(one.Task.Id)))
                    readers.Add(copy.Task.Id, Task.WhenAll(Chosen(state, copy).Select(one => Copy(state, one, range, cancel))));
            }

            await Task.Delay(Pause * 2, cancel);
        }

        _live = [];
        await readers.WhenAll();
    }

    /// <summary>Follows all containers of one copy of a pod until it has ended.</summary>
    public async Task FollowCopy(StateDocument state, FoundTask copy, CancellationToken cancel)
    {
        _live = [copy.Task.Id];
        var reading = Task.WhenAll(Chosen(state, copy).Select(one => Copy(state, one, view.Range, cancel)));
        while (await Find(master, WorkNames.Of(copy)!, cancel) is { } service && service.Tasks.Any(task => task.Id == copy.Task.Id))
            await Task.Delay(Pause * 2, cancel);
        _live = [];
        await reading;
    }

    public static async Task<ServiceAnswer?> Find(MasterHttp master, string name, CancellationToken cancel)
    {
        try
        {
            return (await master.Transport.Poll($"v2/services/{name}", cancel)).Read<ServiceAnswer>();
        }
        catch (SiloException e) when (e.Status is System.Net.HttpStatusCode.NotFound or System.Net.HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>During an update, some copies may lack the chosen container.</summary>
    private IEnumerable<FoundTask> Chosen(StateDocument state, FoundTask copy) =>
        PodTasks.Of(state, copy, null).Where(one => container is null || (PodTasks.IsInPod(one) && one.Task.Name == container));

    private async Task<bool> Copy(StateDocument state, FoundTask copy, LogRange range, CancellationToken cancel)
    {
        var name = TerminalText.Escape(PodTasks.NameOf(copy));
        var splitter = new LineSplitter(MaxLine);
        LogReader? reader = null;
        var hasFailed = false;
        for (var isLast = false; !isLast; await Task.Delay(isLast ? TimeSpan.Zero : Pause, cancel))
        {
            isLast = !_live.Contains(TaskNames.CopyOf(copy.Task.Id));
            try
            {
                var log = SandboxTarget.Of(state, copy, view.File).LogAt(slaves);
                reader ??= new(log) { Position = _ends.TryGetValue(copy.Task.Id, out var end) ? end : await range.FindStart(log, cancel) };
                while (await reader.NextWithWarning(cancel) is { } chunk)
                {
                    Write(isPrefixed ? Prefix(name, splitter.Append(chunk)) : chunk.Bytes);
                }

                hasFailed = false;
            }
            catch (FileNotFoundException)
            {
                // The copy is still starting, so all that it writes is new.
                range = LogRange.Whole;
            }
            catch (Exception e) when (e is IOException or CliException or MasterUnreachableException)
            {
                if (!hasFailed) await Console.Error.WriteLineAsync($"mesos logs: {name}: {TerminalText.Escape(e.Message)}");
                hasFailed = true;
            }
        }

        if (reader is not null) _ends[copy.Task.Id] = reader.Position;
        Write(Prefix(name, splitter.Flush()));
        return !hasFailed;
    }

    private static byte[] Prefix(string name, List<byte[]> lines)
    {
        var prefix = Encoding.UTF8.GetBytes($"{name} | ");
        using var text = new MemoryStream();
        foreach (var line in lines)
        {
            text.Write(prefix);
            text.Write(line);
            text.WriteByte((byte)'\n');
        }

        return text.ToArray();
    }

    private void Write(byte[] text)
    {
        lock (Gate) view.Output.Write(text);
    }
}
