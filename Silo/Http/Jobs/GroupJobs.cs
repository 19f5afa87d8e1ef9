using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Jobs;
using MesosOrleans.Services.Marathon;
using MesosOrleans.Silo.Http.Marathon;

namespace MesosOrleans.Silo.Http.Jobs;

/// <summary>
/// The <c>jobs</c> of a group's file. They are checked before the services change. Those that take part in deployments are stored
/// together with the services, and the others afterwards.
/// </summary>
internal sealed class GroupJobs
{
    private readonly JobRoutes _routes;
    private readonly List<(string Path, JobDefinition Next)> _jobs = [];
    private readonly Dictionary<string, Job?> _stored = [];
    private HashSet<string> _inChange = [];

    /// <summary>Takes the jobs out of the document.</summary>
    public GroupJobs(MarathonRequest request, JsonNode? body)
    {
        _routes = new(request);
        if (body is not JsonObject group || !group.Remove("jobs", out var jobs) || jobs is null) return;
        IsAlone = group.All(field => field.Key == "id");
        group.TryAdd("apps", new JsonArray());
        foreach (var (index, job) in (jobs as JsonArray ?? throw MarathonException.Invalid(("/jobs", "must be an array"))).Index())
        {
            var path = $"/jobs({index})";
            var next = JobJson.Read(job, routeId: null, request.Now, path, GroupUpdate.IdOf(body, ServiceIds.Root));
            if (!_stored.TryAdd(next.Id, null)) throw MarathonException.Invalid(($"{path}/id", "is given twice"));
            _jobs.Add((path, next));
        }
    }

    /// <summary>The file has nothing but jobs, so it changes no group.</summary>
    public bool IsAlone { get; }

    public IEnumerable<JobDefinition> Definitions => _jobs.Select(job => job.Next);

    public IEnumerable<string> Ids => _jobs.Select(job => job.Next.Id);

    public async Task Validate(ServiceChange beside)
    {
        foreach (var (index, (path, given)) in _jobs.Index().ToList())
        {
            var (next, old) = await _routes.Validate(given, path, beside);
            _jobs[index] = (path, next);
            _stored[next.Id] = old;
        }
    }

    /// <param name="change">The change of the services.</param>
    /// <param name="awaited">The IDs that any service, job or group depends on.</param>
    public ServiceChange AddTo(ServiceChange change, IReadOnlySet<string> awaited)
    {
        // Jobs that come after each other are checked together, so that their order in the file does not matter.
        var parents = Definitions.SelectMany(job => job.After).ToHashSet();
        var jobs = Definitions.Where(job => job.RunsOnChange || !job.Task.Mounts.IsEmpty || awaited.Contains(ServiceIds.Root + job.Id)
            || job.NeedsQueue || parents.Contains(job.Id));
        change = change with { Jobs = [.. jobs.Select(ChangeOf)] };
        _inChange = [.. change.Jobs.Select(job => job.Id)];
        return change;

        JobChange ChangeOf(JobDefinition job) =>
            new(JobAction.Put, job.Id) { Definition = job, ExpectedVersion = _stored[job.Id]?.Definition.Version };
    }

    public void RefuseUsesOf(IReadOnlySet<string> removed)
    {
        foreach (var (path, next) in _jobs)
        {
            if (next.Task.Uses.FirstOrDefault(removed.Contains) is { } used)
            {
                throw MarathonException.Invalid(($"{path}/uses", $"names {used}, which the file lacks, and so would be pruned"));
            }
        }
    }

    public async Task<List<ServiceDifference>> Apply(bool dryRun, Deployment deployment)
    {
        List<ServiceDifference> changes = [];
        foreach (var (path, next) in _jobs)
        {
            var old = _stored[next.Id];
            try
            {
                if (!dryRun && !_inChange.Contains(next.Id)) await _routes.Change(old, new(JobAction.Put, next.Id) { Definition = next });
            }
            catch (ApiException e)
            {
                throw new MarathonException(e.Status, $"The services are stored, but not the jobs from {path} on: {e.Message}");
            }

            FieldDifference[] fields = old is null ? []
                : [.. DeploymentWriter.Differences("", JobJson.WriteSettings(old.Definition), JobJson.WriteSettings(next))];
            changes.Add(new(next.Id, old is null ? "create" : fields is [] ? "none" : "change", fields, IsJob: true));
        }

        foreach (var run in deployment.Jobs)
        {
            var index = changes.FindIndex(change => change.Id == run.JobId);
            if (index < 0) changes.Add(new(run.JobId, "none", [], IsJob: true, Runs: true));
            else changes[index] = changes[index] with { Runs = true };
        }

        return changes;
    }
}
