using System.Collections.Immutable;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Http.Marathon;
using MesosOrleans.Silo.Services;
using static MesosOrleans.Services.Definitions.MarathonJson;
using static MesosOrleans.Silo.Http.Api.ApiRequest;

namespace MesosOrleans.Silo.Http.Jobs;

/// <summary><c>/v2/jobs</c>. The scheduler authorizes each change, and the <c>view_*</c> rules filter the reads here.</summary>
internal sealed class JobRoutes(MarathonRequest request)
{
    private readonly IServicesGrain _jobs = request.Service<IGrainFactory>().Services();
    private readonly ServiceAccess _access = request.Service<ServiceAccess>();

    public async Task<IResult> Answer()
    {
        var name = request.Parts.TakeWhile((part, index) => index == 0 || !JobJson.IsRoute(part)).ToArray();
        string[] parts = name is [] ? [] : [string.Join('/', name), .. request.Parts[name.Length..]];
        var startsRun = (request.Method, parts) is ("POST" or "PUT", []) or ("PUT", [_]) && request.Flag("start");
        if (request is not { Method: "GET", Parts: [.., "runs", _, "indices"] }) request.RefuseUnreadParameters();

        return (request.Method, parts) switch
        {
            ("GET", []) => Json(Fields(("jobs", (await Read(null)).Where(IsVisible).ToJson(job => JobJson.Write(job, history: 1))))),
            ("POST" or "PUT", []) => await Put(routeId: null, startsRun),
            ("PUT", [var id]) => await Put(id, startsRun),
            (_, [var id, .. var rest]) => await Answer((await Read(id)).FirstOrDefault(IsVisible) ?? throw await NotFound(id), rest),
            _ => throw request.NoRoute(),
        };
    }

    private static IEnumerable<JobRun> Runs(Job job) => job.Active.Concat(job.History).OrderByDescending(run => run.Id);

    private static JobRun FindRun(Job job, string id) => Runs(job).FirstOrDefault(run => $"{run.Id}" == id)
        ?? throw new MarathonException(404, $"Job '{job.Definition.Id}' has no run {id}, or its historyLimit has dropped that run");

    private async Task<Exception> NotFound(string id)
    {
        var expired = await new SchedulerClient(request).Ask(grain => grain.ReadExpiredJobs(id));
        return expired.LastOrDefault(one => _access.Shows(request.Principal, one.Owner.ToTask())) is { } job
            ? MarathonException.Of(ServiceRefusal.NotFound, $"Job '{id}' does not exist any more: {job.Explain()}")
            : ApiException.NotFound("Job", id);
    }

    private async Task<IResult> Answer(Job job, string[] parts)
    {
        var id = job.Definition.Id;
        switch (request.Method, parts)
        {
            case ("GET", []):
                return Json(JobJson.Write(job));
            case ("DELETE", []):
                return Json(JobJson.Write(await Change(job, new(JobAction.Delete, id))));
            case ("POST", ["pause" or "resume"]):
                if (job.Definition is { Cron: null, After: [] })
                {
                    throw new MarathonException(409, $"Job '{id}' has no schedule to {parts[0]}");
                }

                return Json(JobJson.Write(await Change(job, JobChange.Switch(job.Definition, isEnabled: parts[0] == "resume"))));
            case ("GET", ["runs"]):
                return Json(new RunList([.. Runs(job).Select(run => RunJson.Write(job, run))]));
            case ("POST", ["runs"]):
                job = await Change(job, await ReadStart(id));
                return Json(RunJson.Write(job, FindRun(job, $"{job.LastRunId}")), StatusCodes.Status201Created);
            case ("POST", ["runs", "lines"]):
                await Change(job, RunJson.ReadLines(await request.Body(), id));
                return Results.NoContent();
            case ("GET", ["runs", var run, "indices"]):
                return Json(RunJson.Write(await ReadIndices(job, FindRun(job, run))));
            case ("POST", ["runs", var run, "retry"]):
                job = await Change(job, new(JobAction.RetryRun, id) { RunId = FindRun(job, run).Id });
                return Json(RunJson.Write(job, FindRun(job, run)));
            case ("GET", ["runs", var run]):
                return Json(RunJson.Write(job, FindRun(job, run)));
            case ("DELETE", ["runs", var run]):
                job = await Change(job, new(JobAction.StopRun, id) { RunId = FindRun(job, run).Id });
                return Json(RunJson.Write(job, FindRun(job, run)));
            default:
                throw request.NoRoute();
        }
    }

    private async Task<JobChange> ReadStart(string id)
    {
        var body = await request.Http.ReadBytes();
        return RunJson.ReadStart(body.AsSpan().Trim(" \t\r\n"u8).IsEmpty ? null : Parse(body), id);
    }

    private async Task<IndexPage> ReadIndices(Job job, JobRun run)
    {
        var id = job.Definition.Id;
        var limit = ReadNumber("limit", 1, ArrayViews.MaxPageSize) ?? ArrayViews.MaxPageSize;
        var query = new IndexQuery(id, run.Id, ReadNumber("from", 0, IndexSet.MaxIndex) ?? 0, limit, ReadState());
        request.RefuseUnreadParameters();
        if (run.Array is null) throw new MarathonException(404, $"Run {run.Id} of job '{id}' has no indices");

        var page = await new SchedulerClient(request).Ask(_ => _jobs.ReadIndices(query));
        return page ?? throw new MarathonException(
            404, $"The indices of run {run.Id} of job '{id}' are gone: a job keeps those of its last {ArrayBook.EndedRunsKept} arrays, "
            + "and only while no newer work needs their room");
    }

    private int? ReadNumber(string name, int min, int max)
    {
        if (request.Value(name) is not { } text) return null;

        return int.TryParse(text, out var number) && number >= min && number <= max
            ? number
            : throw new ApiException(400, $"The parameter '{name}' is '{text}': expected a number from {min} to {max}");
    }

    private JobRunState? ReadState()
    {
        if (request.Value("state") is not { } text) return null;

        var states = Enum.GetValues<JobRunState>().ToDictionary(state => Lower(state));
        return states.TryGetValue(text, out var found)
            ? found
            : throw new ApiException(400, $"The parameter 'state' is '{text}': expected one of {string.Join(", ", states.Keys)}");
    }

    /// <summary>Returns the definition to store, and the job that it replaces. It may use the services of the change beside it.</summary>
    public async Task<(JobDefinition Next, Job? Old)> Validate(JobDefinition definition, string path = "", ServiceChange? beside = null)
    {
        var (id, task) = (definition.Id, definition.Task);
        if (_access.ValidateRole(task.Role) is { } error) throw MarathonException.Invalid(($"{path}/role", error));
        var old = (await Read(id)).FirstOrDefault();
        if (_access.FillsUsers) task = UnnamedUsers.Fill(task, old?.Definition.Task, _access.MayUseRoot(request.Principal, task));
        await request.Service<Security.SecretUse>().Validate(request.Principal, id, task);
        await request.Service<PatternTrial>().Run([(id, task)]);
        await Routes.RouteChecks.Validate(request, id, task, []);
        if ((Denial(old?.Definition.Task ?? task) ?? Denial(task)) is { } denial) throw new MarathonException(403, denial);

        var refusals = await request.Service<SubmissionGate>().Judge([(id, task)]);
        if (refusals.TryGetValue(id, out var refusal)) throw MarathonException.Of(ServiceRefusal.NotGranted, $"{id}: {refusal}");

        var stored = task.Uses.IsEmpty ? [] : (await new SchedulerClient(request).Read()).Services;
        var services = (beside?.Edits ?? []).Select(edit => edit.Definition!).Concat(stored.Select(one => one.Definition));
        task = RelativeUses.FallBack(task, old?.Definition.Task, name => services.Any(one => one.Id == name));
        return UseRules.Validate(id, task, old?.Definition.Task, name => services.FirstOrDefault(one => one.Id == name)) is { } unknown
            ? throw MarathonException.Invalid(($"{path}/uses", unknown))
            : (definition with { Task = task }, old);

        string? Denial(TaskTemplate work) => _access.Refusal(request.Principal, work, hasVolumes: false);
    }

    private async Task<IResult> Put(string? routeId, bool startsRun)
    {
        var body = TeamDefaults.Apply(request, await request.Definitions());
        var (definition, old) = await Validate(JobJson.Read(body, routeId, request.Now));
        definition = JobJson.KeepPause(definition, body, old);
        if (old is not null && request.Method == HttpMethods.Post)
        {
            throw MarathonException.Of(ServiceRefusal.Exists, $"Job '{definition.Id}' already exists");
        }

        var job = await Change(old, new(JobAction.Put, definition.Id) { Definition = definition, StartsRun = startsRun });
        var answer = JobJson.Write(job, preview: JobJson.Preview(definition, request.Now));
        return Json(answer, old is null ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private async Task<ImmutableArray<Job>> Read(string? id)
    {
        var scheduler = new SchedulerClient(request);
        var jobs = await scheduler.Ask(_ => id is null ? _jobs.ReadAllJobs() : _jobs.ReadJobs(id));
        if (jobs is [var only]) scheduler.RefuseIfHidden(only.Definition.Task);
        return jobs;
    }

    private bool IsVisible(Job job) => _access.Shows(request.Principal, job.Definition.Task);

    public async Task<Job> Change(Job? read, JobChange change)
    {
        var result = await _jobs.ChangeJob(change with { Principal = request.Principal, ExpectedVersion = read?.Definition.Version });
        return result.Job ?? throw MarathonException.Of(result.Refusal, result.Message!);
    }
}
