using System.Collections.Immutable;
using MesosOrleans.Operators;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using static System.FormattableString;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Quota;

/// <summary>Converts between Mesos's quota messages and quotas. A malformed request is a <see cref="MessageException"/>.</summary>
internal static class QuotaRequests
{
    // The bounds of Mesos 1.11, src/master/quota.cpp.
    private const double MaxAmount = 1e12;
    private const double MaxMegabytes = 1L << 40;

    /// <summary>Names are stored in the log, and appear in metric keys.</summary>
    private const int MaxNameLength = 1024;

    public static QuotaUpdate Read(MasterCall call) => call.Type switch
    {
        MasterCallType.UpdateQuota => Read(call.UpdateQuota!),
        MasterCallType.SetQuota => Read(call.SetQuota!.QuotaRequest),
        _ => Removal(call.RemoveQuota!.Role),
    };

    public static QuotaUpdate Read(QuotaRequest request)
    {
        if (request is not { Role: { } role, Guarantee.IsEmpty: false })
        {
            throw new MessageException("A quota request needs a 'role' and a 'guarantee' that is not empty");
        }

        ImmutableArray<QuotaEntry> entries = [.. request.Guarantee.Select(resource => EntryOf(role, resource))];
        var call = new UpdateQuotaCall { Force = request.Force, QuotaConfigs = [new(role) { Guarantees = entries, Limits = entries }] };
        return Read(call) with { Kind = QuotaUpdateKind.Set };
    }

    public static QuotaUpdate Removal(string role) =>
        Read(new UpdateQuotaCall { QuotaConfigs = [new(role)] }) with { Kind = QuotaUpdateKind.Remove };

    public static QuotaStatus Status(IEnumerable<KeyValuePair<string, RoleQuota>> quotas)
    {
        ImmutableArray<QuotaConfig> configs = [.. quotas.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair =>
            new QuotaConfig(pair.Key) { Guarantees = Entries(pair.Value.Guarantees), Limits = Entries(pair.Value.Limits) })];
        return new QuotaStatus { Configs = configs, Infos = [.. configs.Select(Info)] };
    }

    private static QuotaUpdate Read(UpdateQuotaCall call)
    {
        var quotas = ImmutableDictionary.CreateBuilder<string, RoleQuota>();
        foreach (var config in call.QuotaConfigs)
        {
            if (config.Role.Length > MaxNameLength)
            {
                throw new MessageException($"The name of a role with quota may have at most {MaxNameLength} characters");
            }

            var quota = new RoleQuota
            {
                Guarantees = Amounts(config.Role, config.Guarantees).Where(amount => amount.Value > 0).ToImmutableDictionary(),
                Limits = Amounts(config.Role, config.Limits).ToImmutableDictionary(),
            };
            if (!quotas.TryAdd(config.Role, quota))
            {
                throw new MessageException($"Role '{config.Role}' has two entries in 'quota_configs'; give one");
            }
        }

        return new QuotaUpdate(quotas.ToImmutable(), call.Force);
    }

    private static Dictionary<string, double> Amounts(string role, ImmutableArray<QuotaEntry> entries)
    {
        var amounts = new Dictionary<string, double>();
        foreach (var (name, value) in entries.Select(entry => (entry.Key, entry.Value.Value)))
        {
            var max = name is "mem" or "disk" ? MaxMegabytes : MaxAmount;
            var problem = name.Length is 0 or > MaxNameLength ? $"needs a name of 1 to {MaxNameLength} characters"
                : name == "ports" ? "is not a scalar"
                : !(value >= 0 && value <= max) ? Invariant($"is {value}, and must be a number from 0 to {max}")
                : !amounts.TryAdd(name, Math.Round(Math.Abs(value), 3)) ? "is named twice"
                : null;
            if (problem is not null)
            {
                throw Invalid(role, name, problem);
            }
        }

        return amounts;
    }

    private static QuotaEntry EntryOf(string role, ResourceMessage resource) => resource switch
    {
        not { Type: ValueType.Scalar, Scalar: not null } => throw Invalid(role, resource.Name, "is not a scalar"),
        not { Role: null or Resource.AnyRole, Reservation: null, Reservations.IsEmpty: true } =>
            throw Invalid(role, resource.Name, "must not have a reservation"),
        not { Disk: null, Shared: null, Revocable: null, ProviderId: null } =>
            throw Invalid(role, resource.Name, "must not have 'disk', 'shared', 'revocable' or 'provider_id'"),
        _ => new(resource.Name, new(resource.Scalar.Value)),
    };

    private static MessageException Invalid(string role, string name, string problem) =>
        new($"Invalid quota of role '{role}': the resource '{name}' {problem}");

    private static ImmutableArray<QuotaEntry> Entries(ImmutableDictionary<string, double> amounts) =>
        [.. amounts.OrderBy(amount => amount.Key, StringComparer.Ordinal).Select(amount => new QuotaEntry(amount.Key, new(amount.Value)))];

    private static QuotaInfo Info(QuotaConfig config) => new(config.Role)
    {
        Guarantee = Resources.Of([.. config.Guarantees.Select(entry => Resource.Scalar(entry.Key, RoleQuota.Milli(entry.Value.Value)))]),
    };
}
