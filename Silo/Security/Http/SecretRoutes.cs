using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Http.Marathon;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Serves <c>/v2/secrets</c>. A principal may change the secrets of the roles in which it may launch tasks.</summary>
internal sealed class SecretRoutes(
    ApiRequest request, SecretStore store, SecretUse use, ServiceAccess access, AuthorizationService acls, SecretWriter writer,
    ClusterReader reader, IGrainFactory grains, SiloIdentity? identity = null)
{
    /// <summary>The use of a secret as a repository's password, which also counts as one of a backup.</summary>
    private const string Password = "password";

    public async Task<IResult> Answer()
    {
        var role = request.Method == "POST" ? null : request.Value("role");
        var isCheckOnly = request is { Method: "PUT", Parts: [_, ..] } && request.IsCheckOnly;
        var isForced = request.Method == "PUT" && request.Flag("force");
        var keptName = request is { Method: "PUT", Parts: [_, ..] } && !isCheckOnly ? request.Value("keepAs") : null;
        var isOnlyNew = request is { Method: "PUT", Parts: [_, ..] } && !isCheckOnly && request.Flag("onlyNew");
        var name = string.Join('/', request.Parts);
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json(await Describe(await store.Refresh(), secret =>
                (role ?? secret.Role) == secret.Role && acls.WouldAllow(AclAction.ViewRoles, request.Principal, secret.Role))),
            ("PUT", []) => ApiRequest.Json(await Set(await ReadBatch(role), isForced)),
            ("PUT", _) when keptName is not null => ApiRequest.Json(await ChangePassword(Named(role, name), Named(role, keptName))),
            ("PUT", _) when isOnlyNew => ApiRequest.Json(await Create(Named(role, name))),
            ("PUT", _) => ApiRequest.Json(await SetOne(Named(role, name), isCheckOnly, isForced)),
            ("DELETE", [_, ..]) => ApiRequest.Json(await Remove(Named(role, name))),
            ("POST", ["rotate-key"]) => ApiRequest.Json(await RotateKey()),
            _ => throw request.NoRoute(),
        };
    }

    /// <summary>The secret of that name, without a value. A member with one role need not name it.</summary>
    private StoredSecret Named(string? role, string name)
    {
        var users = identity?.View.Users ?? [];
        role ??= users.FirstOrDefault(user => user.Name == request.Principal)?.Roles is [var only] ? only : "*";
        if ((SecretCatalog.ValidateName(name) ?? access.ValidateRole(role)) is { } problem) throw new ApiException(422, problem);
        use.DemandRole(request.Principal, role, name);
        return new(role, name, 0, "", []);
    }

    private async Task<List<SecretUpdate>> ReadBatch(string? role)
    {
        var given = (await request.Http.ReadBody<SecretBatch>()).Entries;
        if (given is [] || Array.Exists(given, one => one is null)) throw new ApiException(422, "'entries' must list names and values");

        var values = given.Select(one => new SecretUpdate(Named(one.Role ?? role, one.Name), one.Value));
        return [.. values.Reverse().DistinctBy(one => one.Secret.Key)];
    }

    /// <summary>A check answers with the secret as it is now, so that the caller learns who uses it.</summary>
    private async Task<SecretAnswer> SetOne(StoredSecret secret, bool isCheckOnly, bool isForced)
    {
        var given = new SecretUpdate(secret, (await request.Http.ReadBody<SecretRequest>()).Value);
        if (!isCheckOnly) return (await Set([given], isForced))[0];

        await Validate(given, isForced);
        var stored = await Describe(await store.Refresh(), one => one.Key == secret.Key);
        return stored.FirstOrDefault() ?? new(secret.Name, secret.Role, DateTimeOffset.UnixEpoch, [], [], null);
    }

    /// <summary>Refuses to change a secret, but takes the value that it has already.</summary>
    private async Task<SecretAnswer> Create(StoredSecret secret)
    {
        var given = new SecretUpdate(secret, (await request.Http.ReadBody<SecretRequest>()).Value);
        await Validate(given, isForced: true);
        var catalog = await writer.Put([given], replaces: false);
        if (!given.Value.AsSpan().SequenceEqual(catalog.Decrypt(catalog.Secrets[secret.Key]).Value))
            throw new ApiException(409, $"Secret '{secret.Name}' has another value already");

        await request.Publish($"Set the secret {secret.Name} of role {secret.Role}.");
        return (await Describe(catalog, one => one.Key == secret.Key))[0];
    }

    /// <summary>Replaces a password of backups, and keeps its former value as a new secret in the same write.</summary>
    private async Task<SecretAnswer> ChangePassword(StoredSecret secret, StoredSecret kept)
    {
        var value = (await request.Http.ReadBody<SecretRequest>()).Value;
        var catalog = await store.Refresh();
        var users = (await Users(catalog))[secret.Key].Where(one => one.Kind == Password).ToList();
        if (users is []) throw new ApiException(409, $"Secret '{secret.Name}' is no password of backups");
        if (users.Exists(one => !one.IsShown)) throw new ApiException(409, $"Secret '{secret.Name}' also opens another owner's backups");
        if (catalog.Secrets.ContainsKey(kept.Key)) throw new ApiException(409, $"Secret '{kept.Name}' exists already");

        List<SecretUpdate> values = [new(secret, value)];
        var former = catalog.Decrypt(catalog.Secrets[secret.Key]).Value;
        if (former is not null && !former.AsSpan().SequenceEqual(value)) values.Add(new(kept, former));

        return (await Set(values, isForced: true)).Single(one => one.Name == secret.Name);
    }

    private async Task<SecretAnswer[]> Set(List<SecretUpdate> values, bool isForced)
    {
        foreach (var value in values)
        {
            await Validate(value, isForced);
        }

        var stored = await writer.Put(values);
        await request.Publish(string.Join(' ', values.Select(one => $"Set the secret {one.Secret.Name} of role {one.Secret.Role}.")));
        var keys = values.Select(one => one.Secret.Key).ToHashSet();
        return await Describe(stored, one => keys.Contains(one.Key));
    }

    private async Task Validate(SecretUpdate given, bool isForced)
    {
        if (given.Value.Length is 0 or > SecretCatalog.MaxValueBytes)
        {
            throw new ApiException(422, $"The value of '{given.Secret.Name}' must have 1 to {SecretCatalog.MaxValueBytes} bytes");
        }

        if (!store.IsConfidential) throw new ApiException(409, SecretStore.NotConfidential);
        store.Keys.Reload();
        await ProtectCertificate(given.Secret, given.Value);
        if (!isForced) await ProtectBackups(given);
    }

    /// <summary>The cluster may have the only copy of a password, and without it no backup can be read.</summary>
    private async Task ProtectBackups(SecretUpdate given)
    {
        var catalog = await store.Refresh();
        if (catalog.Secrets.GetValueOrDefault(given.Secret.Key) is not { } stored) return;
        if (catalog.Decrypt(stored).Value is not { } present || present.AsSpan().SequenceEqual(given.Value)) return;

        var services = (await new SchedulerClient(request).Ask(grain => grain.ReadAll())).Services;
        var user = services.Where(one => PasswordOf(one.Definition, catalog) == stored.Key)
            .FirstOrDefault(one => one.Backups.Any(copy => copy.HasBackups) || one.Definition.Instances == 0);
        if (user is null) return;

        var name = access.Shows(request.Principal, user.Definition.Task) ? user.Definition.Id[1..] : "SERVICE";
        throw new ApiException(
            409, $"Secret '{stored.Name}' is the password of backups, which another value would not open. Change both with "
            + $"'mesos volumes password {name}'. If the repository has this value already, add --force");
    }

    private static string? PasswordOf(ServiceDefinition service, SecretCatalog catalog) =>
        service.Backup is { } policy ? catalog.Find(service.Task.Role, policy.PasswordSecret, isService: true)?.Key : null;

    /// <summary>Routers take a new value at once, without a deployment that could fail.</summary>
    private async Task ProtectCertificate(StoredSecret secret, byte[] value)
    {
        var catalog = await store.Refresh();
        var services = (await new SchedulerClient(request).Ask(grain => grain.ReadAll())).Services.Select(one => one.Definition);
        if (services.Any(service => service.Publish.Any(
            one => one.TlsSecret is { } name && catalog.Find(service.Task.Role, name, isService: true)?.Key == secret.Key))
            && Routes.RouteCertificates.Validate(value) is { } problem)
            throw new ApiException(422, $"A service uses secret '{secret.Name}' for TLS, so {problem}");
    }

    private async Task<MessageAnswer> Remove(StoredSecret secret)
    {
        var catalog = await store.Refresh();
        if (!catalog.Secrets.ContainsKey(secret.Key))
            throw new ApiException(404, $"Role '{secret.Role}' has no secret '{secret.Name}'");
        var users = (await Users(catalog))[secret.Key].Where(one => one.Kind != Password)
            .Select(one => one.IsShown ? $"{one.Kind} {one.Id}" : $"another owner's {one.Kind}");
        if (users.Distinct().ToList() is [_, ..] named) throw InUse(string.Join(", ", named));
        var cluster = await reader.Read(request.Http.RequestAborted);
        // An executor can write any label, so a task counts only for a secret that its role could get.
        if (cluster.Frameworks.SelectMany(framework => framework.Tasks).Any(task => !task.State.IsTerminal()
            && catalog.Find(task.Role ?? "*", secret.Name, isService: true)?.Key == secret.Key
            && task.Statuses.SelectMany(TaskSecrets.VersionsIn).Any(label => label.Key == secret.VersionLabel.Key))) throw InUse("a task");

        await store.Change((latest, records) =>
        {
            if (latest.Secrets.ContainsKey(secret.Key)) records.Delete(RecordKinds.Secret, secret.Key);
            return latest.Head;
        });
        return await request.Publish($"Removed the secret {secret.Name} of role {secret.Role}.");

        ApiException InUse(string by) => new(409, $"Secret '{secret.Name}' is in use by {by}; stop or change that work first");
    }

    private async Task<MessageAnswer> RotateKey()
    {
        if (!store.IsConfidential) throw new ApiException(409, SecretStore.NotConfidential);
        var force = request.Flag("force");
        if (SecretKeyChange.Validate(await store.Refresh(), force) is { } refusal) throw refusal.ToException();

        var key = await writer.Distribute(SealingKey.Create());
        var change = new KeyChangeRequest(key.Id, (secret, value) => key.Seal(value, secret.Context), force);
        await store.Change((catalog, records) =>
        {
            var next = SecretKeyChange.Activate(catalog, change).OrThrow();
            foreach (var secret in next.Secrets) records.Put(RecordKinds.Secret, secret.Key, secret);
            return next.Head;
        });
        return await request.Publish($"Secrets now use the key {key.Id}. Keep a new copy of {store.Keys.Path}, which later backups need.");
    }

    private async Task<SecretAnswer[]> Describe(SecretCatalog catalog, Func<StoredSecret, bool> selects)
    {
        var users = await Users(catalog);
        return
        [
            .. catalog.Secrets.Values.Where(selects).OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => new SecretAnswer(
                one.Name, one.Role, DateTimeOffset.FromUnixTimeMilliseconds(one.Version), Shown(one, "service"), Shown(one, "job"),
                catalog.Decrypt(one).Problem) { Backups = Shown(one, "backup"), Unlocks = Shown(one, Password) }),
        ];

        string[] Shown(StoredSecret secret, string kind) =>
            [.. users[secret.Key].Where(one => one.Kind == kind && one.IsShown).Select(one => one.Id).Distinct()];
    }

    private async Task<ILookup<string, (string Kind, string Id, bool IsShown)>> Users(SecretCatalog catalog)
    {
        var scheduler = new SchedulerClient(request);
        var services = (await scheduler.Ask(grain => grain.ReadAll())).Services.Select(one => one.Definition);
        var jobs = (await scheduler.Ask(_ => grains.Services().ReadAllJobs())).Select(one => one.Definition);
        var work = services.Select(one => (Kind: "service", one.Id, one.Task)).Concat(jobs.Select(one => (Kind: "job", one.Id, one.Task)));
        var backups = services.Where(one => one.Backup is not null);
        work = work.Concat(backups.Select(one => (Kind: "backup", one.Id, HelperTasks.TemplateOf(one.Task, one.Backup))));
        var declared = work.SelectMany(one => SecretUse.Of(one.Task, catalog), (one, secret) => (secret.Key, Work: one));

        // A definition does not declare the secret of its ACME certificate.
        var ofAcme =
            from service in services
            from name in service.Publish.Where(one => one.UsesAcme).Select(one => one.TlsSecret).OfType<string>().Distinct()
            let secret = catalog.Find(service.Task.Role, name, isService: true)
            where secret is not null
            select (secret.Key, Work: (Kind: "service", service.Id, service.Task));
        var passwords =
            from service in services
            let key = PasswordOf(service, catalog)
            where key is not null
            select (Key: key, Work: (Kind: Password, service.Id, service.Task));
        return declared.Concat(ofAcme).Concat(passwords)
            .ToLookup(one => one.Key, one => (one.Work.Kind, one.Work.Id, access.Shows(request.Principal, one.Work.Task)));
    }
}
