using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>The subcommands of <c>mesos service</c>.</summary>
internal static class ServiceCommands
{
    public static readonly Flag<bool> Force = Flag.Bool("force", false, "Cancels a deployment that is in the way.").FromCommandLineOnly();

    private static readonly Flag<bool> Group =
        Flag.Bool("group", false, "Stops all services and jobs of the group NAME.").FromCommandLineOnly();

    private static readonly Flag<bool> DestroyVolumes =
        Flag.Bool("destroy_volumes", false, "Allows the removal of services with persistent volumes and their data.").FromCommandLineOnly();

    private static readonly Flag<bool> DeleteBackups =
        Flag.Bool("delete_backups", false, "Agrees to a lower backup.keep, with which a backup deletes others.").FromCommandLineOnly();

    private static readonly Flag<bool> Prune = Flag.Bool("prune", false,
        "Removes the services and jobs of the file's group that the file lacks. Their volumes stay.").FromCommandLineOnly();

    private static readonly Flag<string?> To =
        Flag.Optional("to", FlagKinds.Word, "A version from 'mesos service versions'.").FromCommandLineOnly();

    private static readonly Flag[] Waiting = [ServiceSession.Wait, ServiceSession.Timeout];

    public static readonly Command[] All =
    [
        Of("list", "Lists the services. This is the default.", List),
        Of("run [FILE]", "Creates or updates services from flags, or from a file in YAML, Marathon's JSON or Compose's format.",
            Run, [.. DefinitionFlags.Service.Flags, Prune, Force, DeleteBackups, .. Waiting]),
        Of("plan [FILE]", "Shows what 'run' would change, and changes nothing.", Plan, [.. DefinitionFlags.Service.Flags, Prune]),
        ConvertCommand.Command,
        Of("status NAME", "Shows a service with its last deployment and its copies, or a group.", Named(Status, GroupCommands.Status)),
        Of("scale NAME COPIES", "Changes the number of copies.", Named(Scale), [Force, .. Waiting]),
        Of("restart NAME", "Replaces all copies of a service or group by a rolling update.", Named(Restart, RestartGroup),
            [Force, .. Waiting]),
        Of("promote NAME", "Accepts the canaries, and replaces the other copies.", Named(Promote), Waiting),
        Of("versions NAME", "Lists the stored versions, newest first.", Named(Versions)),
        Of("rollback NAME", "Undoes the last update of a service or group, for all services of its file.",
            Named(Rollback), [To, Force, .. Waiting]),
        Of("stop NAME", "Stops all copies and deletes the service. To pause it, scale it to 0.", Named(Stop, GroupCommands.Stop),
            [Group, DestroyVolumes, Force, .. Waiting]),
    ];

    public static string RestartRoute(ServiceAnswer service)
    {
        var name = ServiceSession.RouteOf(service.Id);
        return service.Containers is null ? $"apps/{name}/restart" : $"pods/{name}::restart";
    }

    private static Command Of(string usage, string summary, Func<ServiceSession, Task> run, params Flag[] own) =>
        ServiceSession.Command("service", usage, summary, run, ArgumentKind.Services, own);

    private static Func<ServiceSession, Task> Named(
        Func<ServiceSession, Task> command, Func<ServiceSession, WorkGroup, Task>? forGroup = null) =>
        GroupCommands.OrOtherKind("service", command, forGroup);

    private static string Forced(ServiceSession session) => session.Values.Get(Force) ? "force=true" : "force=false";

    private static string FileRoute(ServiceSession session, string query) =>
        session.Values.Get(Prune) ? $"services?{query}&prune=true" : $"services?{query}";

    private static async Task List(ServiceSession session)
    {
        var answer = await session.Get("services");
        session.PrintList(ServiceText.Table(answer.Read<ServiceList>().Services), answer, "services");
    }

    private static async Task Status(ServiceSession session)
    {
        var answer = await session.Get($"services/{session.Name}");
        var service = answer.Read<ServiceAnswer>();
        var reason = service.Waiting > 0 ? await session.Explain(WaitQuery.ForService(service.Id)) : null;
        session.Print(ServiceText.Status(service, reason), answer.Text);
    }

    private static async Task Versions(ServiceSession session)
    {
        List<SiloAnswer> versions = [];
        var (route, times) = await OfAppOrPod(
            session,
            async () => ($"apps/{session.Name}/versions", (await session.Read<VersionList>($"apps/{session.Name}/versions")).Versions),
            async () => ($"pods/{session.Name}::versions", await session.Read<DateTimeOffset[]>($"pods/{session.Name}::versions")));
        var query = route.StartsWith("apps/", StringComparison.Ordinal) ? "?allFields=true" : "";
        foreach (var version in times)
        {
            versions.Add(await session.Get($"{route}/{ApiJson.FormatTime(version)}{query}"));
        }

        var notes = VersionNotes.Of(
            [.. versions.Select(one => JsonNode.Parse(one.Text)!.AsObject())],
            await session.Read<DeploymentAnswer[]>("deployments?ended=all"));
        session.Print(
            ServiceText.Versions(versions.Select(one => one.Read<DefinitionAnswer>()), notes),
            ListingText.JsonLines(versions.Select(one => one.Text)));
    }

    private static async Task Plan(ServiceSession session)
    {
        var input = DefinitionFlags.Service.Read(session.Values);
        var answer = await DryRun(session, input);
        new ComposeSecrets(session, input).Announce();
        ServiceSession.Warn(answer.Read<ChangeAnswer>().Warnings ?? []);
        session.PrintList(ServiceText.Plan(answer.Read<ChangeAnswer>().Changes ?? []), answer, "changes");
    }

    private static async Task Run(ServiceSession session)
    {
        var input = DefinitionFlags.Service.Read(session.Values);
        var secrets = new ComposeSecrets(session, input);
        if (input.Secrets.Count > 0)
        {
            // A file that is refused must not change the secrets of what runs.
            await Check(session, input, secrets);
            await secrets.Store();
        }

        var result = await Submit(session, input.Definition, input.Locate);
        var changes = result.Read<ChangeAnswer>().Changes ?? [];
        Array.ForEach(changes, change => ServiceSession.Report(ServiceText.Change(change)));
        ServiceSession.Warn(result.Read<ChangeAnswer>().Warnings ?? []);
        await DeploymentWatch.Show(
            session, DeploymentOf(result), changes.Where(change => change.IsJob is null).Select(change => change.Id));
        await secrets.WarnOfOldValues();
    }

    private static async Task<SiloAnswer> DryRun(ServiceSession session, DefinitionInput input)
    {
        var definition = await new ComposeSecrets(session, input).WithoutMissing();
        return await session.Send(HttpMethod.Post, FileRoute(session, "dryRun=true"), definition, input.Locate);
    }

    /// <summary>Throws whatever would refuse the file once its secrets are stored.</summary>
    private static async Task Check(ServiceSession session, DefinitionInput input, ComposeSecrets secrets)
    {
        try
        {
            await Submit(session, input.Definition, input.Locate, isCheckOnly: true);
        }
        catch (SiloException e) when (e.Code == RefusalCodes.UnusableSecret)
        {
            // The silo has read all fields by now. It checks rights, limits and locks only after the secrets.
            await Submit(session, await secrets.WithoutMissing(), input.Locate, isCheckOnly: true);
        }
    }

    private static async Task<SiloAnswer> Submit(
        ServiceSession session, JsonNode definition, Func<string, string> locate, bool isCheckOnly = false)
    {
        var agreed = session.Values.Get(DeleteBackups) || (isCheckOnly && !Console.IsInputRedirected);
        try
        {
            return await Submit(session, definition, locate, isCheckOnly, agreed);
        }
        catch (SiloException e) when (e.Code == RefusalCodes.DeletesBackups && !Console.IsInputRedirected)
        {
            var plan = await session.Send(HttpMethod.Post, FileRoute(session, "dryRun=true"), definition, locate);
            var warnings = plan.Read<ChangeAnswer>().Warnings ?? [];
            if (!await Question.Confirm($"{warnings.LastOrDefault()} Go on?", session.Cancel)) throw;

            return await Submit(session, definition, locate, isCheckOnly, deletesBackups: true);
        }
    }

    private static async Task<SiloAnswer> Submit(
        ServiceSession session, JsonNode definition, Func<string, string> locate, bool isCheckOnly, bool deletesBackups)
    {
        var check = (isCheckOnly ? "&checkOnly=true" : "") + (deletesBackups ? "&deleteBackups=true" : "");
        try
        {
            return await session.Send(HttpMethod.Post, FileRoute(session, Forced(session) + check), definition, locate);
        }
        catch (SiloException e) when (e.Error?.Deployments is [_, ..] locks && !Console.IsOutputRedirected)
        {
            var plan = await session.Send(HttpMethod.Post, FileRoute(session, "dryRun=true"), definition, locate);
            if (!await Corrections.MayReplace(session, locks, plan.Read<ChangeAnswer>().Changes ?? [])) throw;

            if (!isCheckOnly) ServiceSession.Report($"deployment {locks[0].Id} has not succeeded, so this one takes its place");
            return await session.Send(HttpMethod.Post, FileRoute(session, "force=true" + check), definition, locate);
        }
    }

    private static Task Scale(ServiceSession session) =>
        int.TryParse(session.Values.Positional[1], NumberStyles.None, CultureInfo.InvariantCulture, out var copies)
            ? DeployAppOrPod(session, HttpMethod.Patch, action: null, copies)
            : throw new CliException($"'{session.Values.Positional[1]}' is not a number of copies: expected 0 or more", ExitCodes.BadUsage);

    private static Task Restart(ServiceSession session) => DeployAppOrPod(session, HttpMethod.Post, "restart");

    private static async Task RestartGroup(ServiceSession session, WorkGroup group)
    {
        if (group.Services is []) throw CliException.Refusal(
            RefusalCodes.Invalid, $"the group '{group.Name}' has only jobs; 'mesos job start' runs one");

        foreach (var service in group.Services)
        {
            await session.Send(HttpMethod.Post, $"{RestartRoute(service)}?{Forced(session)}&checkOnly=true");
        }

        foreach (var service in group.Services)
        {
            var answer = await session.Send(HttpMethod.Post, $"{RestartRoute(service)}?{Forced(session)}");
            await DeploymentWatch.Show(session, DeploymentOf(answer), [service.Id], mustWait: service.Id != group.Services[^1].Id);
        }
    }

    private static async Task Rollback(ServiceSession session)
    {
        // A service that is being deleted is not found, and can still be rolled back.
        var before = await session.Find($"services/{session.Name}");
        var target = session.Values.Get(To) is { } version ? $"&version={Uri.EscapeDataString(version)}" : "";
        var id = DeploymentOf(await session.Send(HttpMethod.Post, $"services/{session.Name}/rollback?{Forced(session)}{target}"));
        if (await session.Find($"deployments/{id}") is { } rollback)
        {
            await ReportRollback(session, before?.Read<ServiceAnswer>(), rollback.Read<DeploymentAnswer>());
        }

        await DeploymentWatch.Show(session, id, [$"/{session.Name}"]);
    }

    private static async Task ReportRollback(ServiceSession session, ServiceAnswer? before, DeploymentAnswer rollback)
    {
        if (rollback.AffectedServices() is [])
        {
            ServiceSession.Report(session.Values.IsGiven(To)
                ? $"{session.Name} has that configuration already; --to keeps instances, backup, moveOnDrain, priority and preemptible"
                : $"{session.Name} has gone back already, or its last change was of backup, which stays; --to names any other version");
            return;
        }

        List<ServiceAnswer> services = before is null ? [] : [before];
        foreach (var other in rollback.AffectedServices().Where(one => one != before?.Id))
        {
            ServiceSession.Report($"{Shown.Service(other)} goes back, because the same deployment has changed it");
            if (await session.Find($"services{other}") is { } found) services.Add(found.Read<ServiceAnswer>());
        }

        if (before?.LastDeployment?.RolledBackFor is not null && !session.Values.IsGiven(To))
        {
            ServiceSession.Warn(["the last change was a rollback too, so this one returns to what that undid; --to goes further back"]);
        }

        if (before?.LastDeployment is { Reverts: null } last) ServiceSession.Warn(RollbackLimits.Left(last, rollback));
        ServiceSession.Warn(RollbackLimits.Secrets(services));
    }

    private static async Task Promote(ServiceSession session)
    {
        var service = await session.Read<ServiceAnswer>($"services/{session.Name}");
        var id = service.Deployments is [var running, ..] ? running.Id
            : throw CliException.Refusal(
                RefusalCodes.Conflict, $"{service.Id} has no deployment under way, so it has no canaries to promote");
        await session.Send(HttpMethod.Post, $"deployments/{id}/promote");
        await DeploymentWatch.Show(session, id, []);
    }

    private static async Task Stop(ServiceSession session)
    {
        var isGroup = session.Values.Get(Group);
        if (isGroup) await GroupCommands.ProtectTeam(session);

        var services = isGroup
            ? (await session.Read<ServiceList>("services")).Services
                .Where(one => one.Id.StartsWith($"/{session.Name}/", StringComparison.Ordinal)).ToArray()
            : [await session.Read<ServiceAnswer>($"services/{session.Name}")];
        foreach (var service in services)
        {
            ProtectVolumes(session, service);
        }

        var jobs = (isGroup ? (await session.Read<JobList>("jobs")).Jobs : [])
            .Where(one => one.Id.StartsWith(session.Name + "/", StringComparison.Ordinal)).ToList();
        var hasOnlyJobs = services.Length == 0 && jobs.Count > 0 && await session.Find($"groups/{session.Name}") is null;

        // The services go first, so that a refusal leaves the jobs and their history in place.
        var deployment = hasOnlyJobs ? null : await Remove(session, services, isGroup);
        var removed = await RemoveOwn(session, jobs);
        if (hasOnlyJobs && removed is []) throw CliException.Refusal(
            RefusalCodes.Forbidden, $"Not authorized: job {jobs[0].Id} belongs to another team");

        foreach (var job in jobs)
        {
            ServiceSession.Report($"job {job.Id}: {(removed.Contains(job) ? "removed" : "kept, because it belongs to another team")}");
        }

        if (deployment is not null) await DeploymentWatch.Show(session, deployment, [$"/{session.Name}"]);
    }

    /// <summary>Any team can put a job into a group, and that must not keep the others from removing theirs.</summary>
    private static async Task<List<JobAnswer>> RemoveOwn(ServiceSession session, List<JobAnswer> jobs)
    {
        List<JobAnswer> removed = [];
        foreach (var job in jobs)
        {
            if (await UnlessForbidden(session.Send(HttpMethod.Delete, $"jobs/{job.Id}")) is not null) removed.Add(job);
        }

        return removed;
    }

    /// <summary>Returns the ID of the deployment that removes the services.</summary>
    private static async Task<string> Remove(ServiceSession session, ServiceAnswer[] services, bool isGroup)
    {
        // Cancelling a deployment would also take the deadline and the rollback from its other services.
        var ids = services.Select(service => service.Id).ToHashSet();
        var isShared = (await session.Read<DeploymentAnswer[]>("deployments")).Select(deployment => deployment.AffectedServices())
            .Any(affected => ids.Overlaps(affected) && !ids.IsSupersetOf(affected));
        var kind = isGroup ? "groups" : services[0].Containers is null ? "apps" : "pods";
        var route = $"{kind}/{session.Name}?{(isShared ? Forced(session) : "force=true")}";
        var removal = session.Send(HttpMethod.Delete, route);
        if (!isGroup || services.Length == 0 || await UnlessForbidden(removal) is not null) return DeploymentOf(await removal);
        var deployment = DeploymentOf(await session.Send(HttpMethod.Delete, route + "&onlyOwn=true"));
        ServiceSession.Report($"group {session.Name}: the services of other teams stay");
        return deployment;
    }

    private static async Task<SiloAnswer?> UnlessForbidden(Task<SiloAnswer> request)
    {
        try
        {
            return await request;
        }
        catch (SiloException e) when (e.Status == System.Net.HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    private static void ProtectVolumes(ServiceSession session, ServiceAnswer service)
    {
        var volumes = service.Container?.Volumes ?? service.Volumes ?? [];
        if (!session.Values.Get(DestroyVolumes) && volumes.Any(volume => volume.Persistent is not null))
        {
            throw CliException.Refusal(
                RefusalCodes.Conflict, $"removing {service.Id} would destroy its persistent volumes: confirm with --destroy_volumes, "
                + "or scale it to 0 to keep the data");
        }
    }

    /// <summary>Asks the route of apps first. A pod is not found there.</summary>
    private static async Task<T> OfAppOrPod<T>(ServiceSession session, Func<Task<T>> ofApp, Func<Task<T>> ofPod)
    {
        try
        {
            return await ofApp();
        }
        catch (SiloException e) when (e.Status == System.Net.HttpStatusCode.NotFound)
        {
            // This throws if there is no pod either.
            await session.Get($"services/{session.Name}");
            return await ofPod();
        }
    }

    private static async Task DeployAppOrPod(ServiceSession session, HttpMethod method, string? action, int? copies = null)
    {
        var count = copies is null ? null : new JsonObject { ["instances"] = copies };
        var answer = await OfAppOrPod(
            session,
            () => session.Send(method, $"apps/{DefinitionText.Join("/", session.Name, action)}?{Forced(session)}", count),
            () => session.Send(
                method, $"pods/{DefinitionText.Join("::", session.Name, action)}?{Forced(session)}",
                count is null ? null : new JsonObject { ["scaling"] = count }));
        await DeploymentWatch.Show(session, DeploymentOf(answer), [$"/{session.Name}"]);
    }

    private static string DeploymentOf(SiloAnswer answer) =>
        answer.Read<ChangeAnswer>().DeploymentId ?? throw answer.Unexpected("no deployment ID");
}
