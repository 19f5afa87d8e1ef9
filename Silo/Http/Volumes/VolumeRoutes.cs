using System.Globalization;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Http.Marathon;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Services;
using static MesosOrleans.Silo.Http.Api.ApiRequest;

namespace MesosOrleans.Silo.Http.Volumes;

/// <summary>
/// <c>/v2/volume-operations</c> and <c>/v2/volume-backups</c>. The scheduler authorizes each change, and the <c>view_*</c> rules filter
/// the reads here.
/// </summary>
internal sealed class VolumeRoutes(MarathonRequest request)
{
    private readonly IServicesGrain _volumes = request.Service<IGrainFactory>().Services();
    private readonly ServiceAccess _access = request.Service<ServiceAccess>();
    private readonly SchedulerClient _scheduler = new(request);

    /// <summary>Checks the <c>backup</c> and <c>moveOnDrain</c> of a definition that is submitted.</summary>
    public static async Task Validate(ApiRequest request, ServiceDefinition service)
    {
        if (service is { Backup: null, MovesOnDrain: false }) return;

        var helper = HelperTasks.TemplateOf(service.Task, service.Backup);
        await request.Service<SecretUse>().Validate(request.Principal, service.Id, helper, launches: service.Instances != 0);
    }

    public async Task<IResult> Operations()
    {
        var service = request.Method == HttpMethods.Get && request.Parts is [] ? request.Value("service") : null;
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => Json(await List(service)),
            ("GET", [var id]) => Json(VolumeAnswers.Of(await Find(id))),
            ("DELETE", [var id]) => await Cancel(id),
            ("POST", [_, .., var number, var kind]) => await Start(IdOf(request.Parts[..^2]), number, kind),
            _ => throw request.NoRoute(),
        };
    }

    public async Task<IResult> Backups()
    {
        request.RefuseUnreadParameters();
        if (request.IsChange || request.Parts is []) throw request.NoRoute();

        var status = await Status(IdOf(request.Parts));
        var service = status.Definition;
        if (service.Backup is null) throw NoPolicy(service);

        var record = await _scheduler.Ask(_ => _volumes.ReadBackups(service.Id));
        var volumes = status.Backups.DistinctBy(copy => copy.Number)
            .ToDictionary(copy => $"{service.Id[1..]}#{copy.Number}", copy => copy.Series);
        return Json(new BackupList(VolumeAnswers.Of(service.Id, record), volumes));
    }

    private static string IdOf(string[] parts) => ServiceIds.Root + string.Join('/', parts);

    private static int? NumberOf(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static MarathonException NoPolicy(ServiceDefinition service) =>
        new(409, $"{service.Id} has no 'backup' in its definition, which names the repository and its password");

    private static IResult Answer(VolumeResult result, int status) => result.Operation is { } operation
        ? Json(VolumeAnswers.Of(operation), status)
        : throw MarathonException.Of(result.Refusal, result.Message!);

    /// <summary>Only the fields that the kind can use are known.</summary>
    private static (VolumeRequest Request, string? OtherPasswordSecret) ReadOptions(VolumeRequest plain, JsonNode? body)
    {
        var errors = new FieldErrors();
        var fields = new JsonFields(body ?? new JsonObject(), "", errors);
        var kind = plain.Kind;
        var secret = kind == VolumeOperationKind.Password ? fields.RequiredText("secret") : null;
        var result = plain with
        {
            AgentId = plain.FillsVolumes ? fields.NonEmptyText("agentId") : null,
            StopsCopy = kind == VolumeOperationKind.Export && fields.Bool("stop") is true,
            TokenHash = kind is VolumeOperationKind.Export or VolumeOperationKind.Import ? fields.RequiredText("tokenHash") : null,
            From = kind is VolumeOperationKind.Restore or VolumeOperationKind.List ? ReadFrom(fields, plain) : null,
            Backup = kind is VolumeOperationKind.Restore or VolumeOperationKind.Verify ? fields.NonEmptyText("backup") : null,
            IsNewRepository = kind == VolumeOperationKind.Backup && fields.Bool("newRepository") is true,
            StopLimitSeconds =
                kind is VolumeOperationKind.Move or VolumeOperationKind.Export ? fields.Number("stopLimitSeconds", min: 1) : null,
            RemovesKey = kind == VolumeOperationKind.Password && fields.Bool("remove") is true,
            FormerInstance = kind == VolumeOperationKind.Revert ? fields.NonEmptyText("volume")?.Split('#')[0] : null,
        };
        fields.Check(IsHex(result.TokenHash, 64, 64), "tokenHash", "must be the token's SHA-256, in lower-case hexadecimal digits");
        fields.Check(IsHex(result.Backup, 8, 64), "backup", "must be an ID from 'mesos volumes backups'");
        fields.RefuseUnknown();
        errors.ThrowIfAny();
        return (result, secret);
    }

    private static bool IsHex(string? text, int min, int max) =>
        text is null || (text.Length >= min && text.Length <= max && text.All(char.IsAsciiHexDigitLower));

    private static string? ReadFrom(JsonFields fields, VolumeRequest plain)
    {
        if (fields.NonEmptyText("from")?.TrimStart('/') is not { } text) return null;

        var isValid = text.Split('#') is [var id, var number] && ServiceIds.Validate(id) is null && $"{NumberOf(number)}" == number
            && number != "";
        fields.Check(isValid, "from", "must name a copy, such as shop/db#0");
        return text == plain.CopyName ? null : text;
    }

    private async Task<ServiceStatus> Status(string id) =>
        (await _scheduler.Read(id)).Services is [var found] ? found : throw ApiException.NotFound("Service", id);

    private async Task<ServiceDefinition> Service(string id) => (await Status(id)).Definition;

    private async Task<VolumeOperationList> List(string? name)
    {
        var id = name is null ? null : (await Service(await request.Qualify(ServiceIds.Root + name.Trim('/')))).Id;
        var all = await _scheduler.Ask(_ => _volumes.ReadOperations(id));
        return new([.. all.Where(one => _access.Shows(request.Principal, one.Owner)).Select(VolumeAnswers.Of)]);
    }

    private async Task<VolumeOperation> Find(string id) =>
        await _scheduler.Ask(_ => _volumes.FindOperation(id)) is { } found && _access.Shows(request.Principal, found.Owner)
            ? found
            : throw ApiException.NotFound("Volume operation", id);

    private async Task<IResult> Cancel(string id)
    {
        if (await _scheduler.Ask(_ => _volumes.FindOperation(id)) is { } found) _scheduler.RefuseIfHidden(found.Owner);

        return Answer(await _volumes.CancelOperation(id, request.Principal), StatusCodes.Status200OK);
    }

    private async Task<IResult> Start(string id, string number, string kindName)
    {
        var kinds = Enum.GetValues<VolumeOperationKind>().Where(kind => OperationText.NameOf(kind) == kindName).ToList();
        if (kinds is not [var kind] || NumberOf(number) is not { } copy) throw request.NoRoute();

        var bytes = await request.Http.ReadBytes();
        var body = bytes.Length == 0 ? null : MarathonJson.Parse(bytes);
        var (wanted, otherPassword) = ReadOptions(new(kind, id, copy) { Principal = request.Principal }, body);
        var service = await Service(id);
        if (_access.Refusal(request.Principal, service.Task, hasVolumes: true) is { } denial) throw new MarathonException(403, denial);
        if (wanted.AgentId is { } agent) await DemandAgent(agent);

        var usesRepository = wanted.NeedsOnlyRepository || kind is VolumeOperationKind.Backup or VolumeOperationKind.Restore;
        var policy = usesRepository ? await PolicyOf(service, wanted.From) : null;
        wanted = wanted with { Policy = otherPassword is null ? policy : HelperTasks.WithOtherPassword(policy!, otherPassword) };
        var helper = HelperTasks.TemplateOf(service.Task, wanted.Policy);
        await request.Service<SecretUse>().Validate(request.Principal, id, helper);
        var refusals = await request.Service<SubmissionGate>().Judge([(id, helper)]);
        if (refusals.TryGetValue(id, out var refusal)) throw MarathonException.Of(ServiceRefusal.NotGranted, $"{id}: {refusal}");

        return Answer(await _volumes.StartOperation(wanted), StatusCodes.Status201Created);
    }

    private async Task DemandAgent(string id)
    {
        var registry = await request.Service<RegistryViewClient>().Read();
        if (!registry.Slaves.Any(agent => agent.Id == new SlaveId(id))) throw ApiException.NotFound("Agent", id);
    }

    /// <summary>A policy chooses a helper's variables and secrets, so another owner's could run its code as this one.</summary>
    private async Task<BackupPolicy> PolicyOf(ServiceDefinition service, string? from)
    {
        var id = from is null ? service.Id : ServiceIds.Root + from.Split('#')[0];
        var other = (await _scheduler.Ask(grain => grain.Read(id))).Services.FirstOrDefault()?.Definition;
        var hasSameOwner = other is not null && _access.OwnerOf(other.Task) == _access.OwnerOf(service.Task);
        return (hasSameOwner ? other!.Backup : null) ?? service.Backup ?? throw NoPolicy(service);
    }
}
