using System.Collections.Concurrent;
using System.Collections.Immutable;
using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Flags;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Silo.Cluster;
using MesosOrleans.Silo.Routes;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Services;
using MesosOrleans.Silo.Waiting;
using MesosOrleans.Tasks;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Problems;

/// <summary>Gathers the facts for <see cref="ProblemRules"/>. It answers within seconds, also when parts of the masters do not.</summary>
internal sealed class ProblemReader(
    IGrainFactory grains, SupplyReader supplies, ServicesWaker scheduler, RegistrarLogHomeStore log, ServiceAccess access,
    AuthorizationService acls, AgentFiles files, SiloTls tls, FlagValues flags, TimeProvider time, SiloSyncService sync,
    LatentFactsReader latent, AccessStore? nodes = null)
{
    /// <summary>These bound the calls to agents, and the walks over all agents, that one reading makes.</summary>
    private const int MaxInspected = 100, MaxWithOutput = 10;

    private static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(6), OutputTimeout = TimeSpan.FromSeconds(2);

    /// <param name="principal">Who asks.</param>
    /// <param name="only">The ID of one service, with its slash, or of one job. Null means the whole cluster.</param>
    public async Task<ProblemList> Read(string? principal, string? only = null)
    {
        var facts = await ReadFacts(principal, acls.ViewOf(principal), only);
        var problems = only is null ? ProblemRules.Of(facts) : [.. new WorkProblems(facts).AllWithStarts()];
        await Task.WhenAll(problems.Index().Where(one => one.Item.Task is not null).Take(MaxWithOutput).ToList()
            .Select(async one => problems[one.Index] = await AddOutput(one.Item, facts, principal)));
        return new(problems, facts.Agents.Count(agent => agent.Connected), facts.Services.Services.Length, facts.Jobs.Count)
        {
            Starting = only is null && new WorkProblems(facts).Starts().ToArray() is [_, ..] starts ? starts : null,
        };
    }

    public async Task<ProblemFacts> ReadFacts(string? principal, ViewFilter viewer, string? only = null)
    {
        ConcurrentQueue<(string, string)> unread = [];
        var (isWhole, isOperator) = (only is null, only is null && !viewer.HidesAny);
        var work = Part("services", true, () => ReadWork(only, task => !viewer.HidesAny || access.Shows(principal, task)), new(default));
        var supply = Part("agents", true, () => supplies.Read(default), new([]));
        var machines = Part("machines", isWhole, () => grains.Machines().Read(brief: false), new());
        var replicas = Part("the log", isOperator, ReadLog, null);
        var joined = Part("certificates", isOperator && nodes is not null, async () => await ReadNodes(await supply), []);
        var facts = await work with
        {
            Agents = (await supply).Agents,
            OfferHolders = (await supply).Frameworks.Where(one => viewer.Shows(one.Value)).ToDictionary(),
            Machines = viewer.HidesAny ? TaskMentions.Hide(await machines) : await machines,
            Log = await replicas,
            Certificates = [.. OwnCertificates(), .. await joined],
            SiloClocks = isOperator ? [.. sync.Silos.Select(silo => (silo.Address, silo.ClockOffset))] : [],
            IsNobodyTheDefault = access.FillsUsers,
            Unread = [.. unread],
            Now = time.GetUtcNow(),
        };

        facts = await latent.AddTo(facts, isWhole, task => !viewer.HidesAny || access.Shows(principal, task));
        var timelines =
            Task.WhenAll(facts.Services.Services.Select(new WorkProblems(facts).Suspect).OfType<ServiceTask>().Take(MaxInspected)
            .Select(async copy => (copy.Id, (IReadOnlyList<TaskEvent>)await Part("", true, () => TimelineOf(copy), []))));
        var addresses = Task.WhenAll(facts.Services.Services.Select(one => one.Definition).Where(one => !one.Publish.IsEmpty)
            .Select(async one => (one.Id, await grains.AddressesOf(one))));
        return facts with
        {
            Timelines = (await timelines).ToDictionary(),
            Addresses = (await addresses).ToDictionary(),
            WhyWaiting = Explainer(facts, await supply, viewer),
        };

        Task<ImmutableArray<TaskEvent>> TimelineOf(ServiceTask copy) =>
            grains.Task(new(facts.Services.FrameworkId!), new(copy.Id)).AsReference<ITaskTimelineGrain>().TimelineFor(principal);

        async Task<T> Part<T>(string name, bool isWanted, Func<Task<T>> read, T otherwise)
        {
            try
            {
                return isWanted ? await read().WaitAsync(PartTimeout, time) : otherwise;
            }
            catch (Exception e)
            {
                var isOutage = e is TimeoutException or OrleansException;
                unread.Enqueue((name, isOutage || viewer.HidesAny ? "the registry or a silo does not answer" : e.Message));
                return otherwise;
            }
        }
    }

    private static Func<string, string?> Explainer(ProblemFacts facts, Supply supply, ViewFilter viewer)
    {
        var budget = MaxInspected;
        var room = new ClusterRoom(supply, facts.Services.FrameworkId, viewer, facts.Now);
        return id =>
        {
            if (budget-- <= 0 || facts.Unread.Any(one => one.Part == "agents")) return "it waits for an agent";
            var explanation = facts.Services.Services.FirstOrDefault(one => one.Definition.Id == id) is { } service
                ? room.Explain(service)
                : room.Explain(facts.Jobs.First(one => one.Definition.Id == id));
            return explanation.Fitting == 0 ? explanation.Summary : null;
        };
    }

    private async Task<ProblemFacts> ReadWork(string? only, Func<TaskTemplate, bool> shows)
    {
        if (!await scheduler.IsUsed()) return new(default);
        var view = await (only is null ? grains.Services().ReadAll() : grains.Services().Read(only));
        var jobs = await (only is null ? grains.Services().ReadAllJobs() : grains.Services().ReadJobs(only));
        var expired = await grains.Services().ReadExpiredJobs(only);
        var deployments = await grains.Services().Deployments(only);
        var hidden = view.Services.Where(one => !shows(one.Definition.Task)).Select(one => one.Definition.Id).ToHashSet();
        return new(default)
        {
            Services = view with { Services = view.Services.RemoveAll(one => hidden.Contains(one.Definition.Id)) },
            Jobs = jobs.RemoveAll(one => !shows(one.Definition.Task)),
            ExpiredJobs = expired.RemoveAll(one => !shows(one.Owner.ToTask())),
            Deployments = [.. deployments.Select(one => IsOwn(one) ? one : one with { Message = null })],
        };

        // A deployment's message may be about another team's service in it, or about a former one of the same name.
        bool IsOwn(Deployment deployment) => deployment.Actions.Length <= 1 && deployment.Owners.All(owner => shows(owner.ToTask()));
    }

    private async Task<(bool, string[])?> ReadLog()
    {
        using var timeout = new CancellationTokenSource(PartTimeout * 2, time);
        var report = await (await log.Directory(timeout.Token)).Inspection.Report(timeout.Token);
        var silent =
            report.Replicas.Where(one => !one.Votes(report.Ensemble) && (!report.Decides || report.Ensemble.Members.Contains(one.Name)));
        return (report.Decides,
            [.. silent.Select(one => $"replica {one.Name} does not vote: {one.Problem ?? $"it is {one.Metadata?.Status}"}")]);
    }

    /// <summary>A node whose agent has left renews nothing, and gets a new certificate if it ever returns.</summary>
    private async Task<(string, DateTimeOffset, TimeSpan)[]> ReadNodes(Supply supply)
    {
        var withAgent = supply.Agents.Select(agent => NodeLife.NodeOf(agent.Info)).ToHashSet();
        var (view, lifetime) = (await nodes!.Refresh(), flags.Get(JoinFlags.CertificateLifetime));
        return [.. (await nodes.Nodes([null])).Values.Where(one => withAgent.Contains(one.Id) && !view.IsRemoved(one.Id))
            .Select(one => ($"agent {one.Names.FirstOrDefault(one.Id)}", one.Expires, lifetime))];
    }

    private IEnumerable<(string, DateTimeOffset, TimeSpan)> OwnCertificates()
    {
        if (tls.Identity?.Own is { } own)
        {
            // The cluster's own CA dates a certificate back, so its dates overstate its lifetime.
            var lifetime = nodes is null ? own.NotAfter - own.NotBefore : flags.Get(JoinFlags.CertificateLifetime);
            yield return ("this silo", own.NotAfter, lifetime);
        }

        if (tls.Identity?.Files.Current.Authorities.MaxBy(one => one.NotAfter) is { } ca)
            yield return ("the CA", ca.NotAfter, TimeSpan.MaxValue);
    }

    private async Task<Problem> AddOutput(Problem problem, ProblemFacts facts, string? principal)
    {
        var reading = ReadOutput(problem.Task!, "stdout", facts, principal);
        var stderr = await ReadOutput(problem.Task!, "stderr", facts, principal);
        var stdout = await reading;
        if (stdout is null && stderr is null) return await AddLogFile(problem, facts, principal);
        if (stdout is not null && !OutputExcerpt.AddsTo(stdout, stderr)) stdout = null;

        return NextCommands.ForOutput(problem with { Stderr = stderr, Stdout = stdout }, facts);
    }

    private async Task<Problem> AddLogFile(Problem problem, ProblemFacts facts, string? principal)
    {
        var task = problem.Task!;
        if (AgentOf(task, facts) is not { } agent) return problem;
        try
        {
            using var timeout = new CancellationTokenSource(OutputTimeout, time);
            var listed = await files.Browse(agent, principal, SandboxOf(task), timeout.Token);
            var names = listed.Where(file => file is { Mode: ['-', ..], Size: > 0 }).OrderByDescending(file => file.Modified)
                .Select(file => Path.GetFileName(file.Path));
            if (names.FirstOrDefault(OutputExcerpt.IsLogFile) is not { } name) return problem;

            var lines = await ReadOutput(task, name, facts, principal);
            return lines is null ? problem : NextCommands.ForFile(problem with { Log = lines }, name);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return problem;
        }
    }

    private static SlaveInfo? AgentOf(ProblemTask task, ProblemFacts facts) =>
        facts.Agents.FirstOrDefault(one => one.Connected && $"{one.Info.Id}" == task.AgentId)?.Info;

    private static string SandboxOf(ProblemTask task)
    {
        var sandbox = SandboxName.LatestRun(new(task.AgentId), new(task.FrameworkId), task.ExecutorId ?? task.Id);
        return task.ExecutorId is null ? sandbox : $"{sandbox}/{AgentHost.Tasks.GroupPlace.Of(new TaskId(task.Id))}";
    }

    /// <summary>The agent decides by the principal's own pass, so this shows nothing that <c>mesos logs</c> would refuse.</summary>
    private async Task<string[]?> ReadOutput(ProblemTask task, string file, ProblemFacts facts, string? principal)
    {
        const int TailBytes = 16 << 10;
        if (AgentOf(task, facts) is not { } agent) return null;
        try
        {
            using var timeout = new CancellationTokenSource(OutputTimeout, time);
            var output = files.Log(agent, principal, $"{SandboxOf(task)}/{file}");
            var end = await output.FindEnd(timeout.Token);
            var page = await output.Read(end with { Offset = Math.Max(0, end.Offset - TailBytes) }, TailBytes, timeout.Token);
            return OutputExcerpt.Of(System.Text.Encoding.UTF8.GetString(page.ToBytes()));
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
