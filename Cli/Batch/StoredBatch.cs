using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Jobs;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Batch;

/// <summary>A batch that the cluster keeps: a job whose lines are the indices of an array.</summary>
internal sealed class StoredBatch(ServiceSession session, ImmutableArray<BatchLine> lines)
{
    /// <summary>Each task gets its line in this variable, so the line is never quoted into another command.</summary>
    private const string Command = "eval \"$MESOS_JOB_LINE\"";

    /// <summary>A request gets no more lines beyond this size. With a longest line, it stays below the default limit of 1 MiB.</summary>
    private const int RequestBytes = 200 << 10;

    private static readonly Dictionary<string, Flag> FlagOfField = new()
    {
        ["id"] = BatchFlags.Name,
        ["cpus"] = BatchFlags.Cpus,
        ["mem"] = BatchFlags.Mem,
        ["disk"] = BatchFlags.Disk,
        ["gpus"] = BatchFlags.Gpus,
        ["parallelism"] = BatchFlags.Jobs,
        ["env"] = TaskFlags.Environment,
        ["role"] = ExecuteFlags.Role,
        ["after"] = BatchFlags.After,
    };

    private readonly FlagValues _values = session.Values;

    private readonly string _name = session.Values.IsGiven(BatchFlags.Name)
        ? session.Values.Get(BatchFlags.Name)
        : $"batch-{RandomNumberGenerator.GetHexString(6, lowercase: true)}";

    public async Task<int> Run()
    {
        var job = (await session.Send(HttpMethod.Post, "jobs", await Define(), Locate)).Read<JobAnswer>();
        var route = $"jobs/{job.Id}";
        var isKept = false;
        try
        {
            await Upload(route);
            var request = JobCommands.StartRequest([], _values.Get(BatchFlags.After));
            var started = await session.Send(HttpMethod.Post, $"{route}/runs", request, Locate);
            if (started.Read<RunAnswer>() is { EndedAt: not null } refused) throw new CliException(JobText.Progress(refused));

            if (_values.Get(BatchFlags.Detach))
            {
                isKept = true;
                ServiceSession.Report($"the cluster has {lines.Length} lines as job {job.Id}; 'mesos job wait {job.Id}' waits for them, "
                    + $"and 'mesos job collect {job.Id}' fetches their outputs");
                session.Print(TerminalText.Escape(job.Id) + "\n", started.Text);
                return ExitCodes.Ok;
            }

            ServiceSession.Report($"the lines run as job {job.Id}");
            var runs = new JobRuns(session, route);
            var run = (await runs.Follow(started)).Read<RunAnswer>();
            if (run.Array is null) throw new CliException(JobText.Progress(run));

            isKept = true;
            isKept = !await RunOutputs.Collect(session, runs, run, _values.Get(BatchFlags.Out));
            if (isKept) ServiceSession.Report($"the job stays, so that 'mesos job retry {job.Id} --failed' can run the failed lines again");

            return isKept ? ExitCodes.Failed : ExitCodes.Ok;
        }
        finally
        {
            if (!isKept) await Remove(job.Id);
        }
    }

    private static string Locate(string path) =>
        FlagOfField.TryGetValue(path.Split('/', '(')[1], out var flag) ? $"--{flag.Name}" : DefinitionFlags.Batch.Locate(path);

    private async Task<JsonObject> Define()
    {
        var job = DefinitionFlags.Batch.Collect(_values);
        job["id"] = _name;
        job["cmd"] = Command;
        job["lines"] = lines.Length;
        job["cpus"] = _values.Get(BatchFlags.Cpus);
        job["mem"] = _values.Get(BatchFlags.Mem);
        job["disk"] = _values.Get(BatchFlags.Disk);
        job["gpus"] = _values.Get(BatchFlags.Gpus);
        job["parallelism"] = _values.Get(BatchFlags.Jobs);
        job["retries"] = _values.Get(BatchFlags.Retries);
        job["retryOn"] = "loss";
        job["retryDelaySeconds"] = 0;
        if (_values.IsGiven(ExecuteFlags.Role)) job["role"] = _values.Get(ExecuteFlags.Role);

        // An attached batch runs as its submitter. A team's member gets the team's user from the silo, and an image has its own.
        // Root gets the cluster's default.
        var isOwnUser = session.Master.Credential is null && !_values.IsGiven(TaskFlags.Image) && !Environment.IsPrivilegedProcess;
        job["user"] = isOwnUser ? await OwnUser.Find(_values, session.Master, session.Cancel) : _values.Get(ExecuteFlags.User);
        return job;
    }

    private async Task Upload(string route)
    {
        // The cluster refuses a batch without room at the first request, before any ended work has given way to it.
        var totalBytes = lines.Sum(line => Math.Max(2L * line.Command.Length, Encoding.UTF8.GetByteCount(line.Command)));
        JsonArray page = [];
        var bytes = 0;
        foreach (var line in lines)
        {
            JsonNode entry = new JsonObject { ["number"] = line.Number, ["text"] = line.Command };
            page.Add(entry);
            bytes += entry.ToJsonString().Length;
            if (bytes < RequestBytes && line != lines[^1]) continue;

            var numbers = page.Select(one => (int)one!["number"]!).ToList();
            var request = new JsonObject { ["lines"] = page, ["totalBytes"] = totalBytes };
            await session.Send(HttpMethod.Post, $"{route}/runs/lines", request, path => LineAt(path, numbers));
            page = [];
            bytes = 0;
        }
    }

    private static string LineAt(string path, List<int> numbers) =>
        int.TryParse(path.Split('(', ')').ElementAtOrDefault(1), out var position) ? $"line {numbers[position]}" : path;

    /// <summary>This also runs after Ctrl-C, so it does not use the session's token.</summary>
    private async Task Remove(string id)
    {
        try
        {
            await session.Master.Transport.Send(new(HttpMethod.Delete, $"v2/jobs/{id}"), CancellationToken.None);
        }
        catch (Exception e) when (e is CliException or Connection.MasterUnreachableException)
        {
            ServiceSession.Report($"job {id} may go on, because it could not be removed: {e.Message}; run 'mesos job stop {id}'");
        }
    }
}
