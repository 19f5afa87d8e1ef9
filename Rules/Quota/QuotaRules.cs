using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using static System.FormattableString;

namespace MesosOrleans.Quota;

/// <summary>Decides whether quota may change (Mesos 1.11, <c>src/master/quota_handler.cpp</c>).</summary>
internal static class QuotaRules
{
    /// <summary>Each account has a balance for each name, so their number is bounded.</summary>
    private const int MaxResourceNames = 256;

    private const string UseForce = "; use 'force' to set it anyway";

    public static ImmutableDictionary<string, RoleQuota> Apply(ImmutableDictionary<string, RoleQuota> quotas, QuotaUpdate update) =>
        quotas.SetItems(update.Quotas).RemoveRange(update.Quotas.Where(pair => pair.Value.IsNone).Select(pair => pair.Key));

    /// <summary>Null if the update may be applied.</summary>
    public static QuotaRefusal? Validate(
        ImmutableDictionary<string, RoleQuota> quotas, QuotaUpdate update, UsageReport usage, MasterSettings settings)
    {
        var after = Apply(quotas, update);
        string[] names = [.. after.Values.SelectMany(quota => quota.Names).Distinct().Order(StringComparer.Ordinal)];
        if (names.Length > MaxResourceNames)
        {
            return new($"All quotas together name {names.Length} resources; at most {MaxResourceNames} are allowed");
        }

        foreach (var (role, quota) in update.Quotas.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if ((ValidateRole(role, quota, quotas.ContainsKey(role), update.Kind, settings)
                ?? (update is { Force: false, Kind: QuotaUpdateKind.Update } ? ValidateUse(role, quota, usage) : null)) is { } problem)
            {
                return new(problem);
            }
        }

        foreach (var name in names)
        {
            var (total, problem) = SumGuarantees(after, name);
            if (problem is not null)
            {
                return new(problem);
            }

            // An update that adds no guarantee passes, so that an overcommitted cluster can be put right step by step.
            var capacity = usage.Capacity.GetValueOrDefault(name);
            if (!update.Force && total > capacity && total > SumGuarantees(quotas, name).Total)
            {
                return new(
                    Invariant($"Total quota guarantees '{name}:{total}' exceed cluster capacity '{name}:{capacity}'{UseForce}"),
                    IsConflict: update.Kind == QuotaUpdateKind.Set);
            }
        }

        return null;
    }

    private static string? ValidateRole(string role, RoleQuota quota, bool hasQuota, QuotaUpdateKind kind, MasterSettings settings) =>
        // A role that has left --roles can still lose its quota.
        hasQuota && quota.IsNone ? null
        : FrameworkValidation.JudgeRole(role, settings) is { } invalid ? invalid
        : role.Count(c => c == '/') >= RolePath.MaxAncestors ? $"Role '{role}' is more than {RolePath.MaxAncestors} levels deep"
        : hasQuota && kind == QuotaUpdateKind.Set ? $"Role '{role}' already has quota; change it with UPDATE_QUOTA"
        : kind == QuotaUpdateKind.Remove ? $"Role '{role}' has no quota set"
        : null;

    private static string? ValidateUse(string role, RoleQuota quota, UsageReport usage)
    {
        if (ValidateConsumed(role, quota, usage) is { } problem) return problem;

        var used = usage.Roles.GetValueOrDefault(role)?.UsedMem ?? 0;
        return quota.Limits.TryGetValue("mem", out var limit) && used > limit
            ? Invariant($"The tasks of role '{role}' use 'mem:{used}', so the limit 'mem:{limit}' would end some{UseForce}")
            : null;
    }

    private static string? ValidateConsumed(string role, RoleQuota quota, UsageReport usage) => (
        from name in quota.Names
        let limit = quota.Limits.GetValueOrDefault(name, double.PositiveInfinity)
        let consumed = usage.Roles.GetValueOrDefault(role)?.Consumed.GetValueOrDefault(name)
        where consumed > limit
        select Invariant($"Role '{role}' is already consuming '{name}:{consumed}', more than the limit '{name}:{limit}'{UseForce}"))
        .FirstOrDefault();

    /// <summary>Adds up from the leaves. A role without a guarantee for the resource passes on the sum of its children's.</summary>
    private static (double Total, string? Problem) SumGuarantees(ImmutableDictionary<string, RoleQuota> quotas, string name)
    {
        var sums = new Dictionary<string, double>();
        foreach (var (role, quota) in quotas.OrderByDescending(pair => pair.Key, StringComparer.Ordinal))
        {
            var children = sums.GetValueOrDefault(role);
            var guarantee = quota.Guarantees.GetValueOrDefault(name, children);
            if (guarantee < children)
            {
                return (0, Invariant($"The guarantee '{name}:{guarantee}' of role '{role}' must cover its children's '{name}:{children}'"));
            }

            if (quota.Limits.TryGetValue(name, out var limit) && guarantee > limit)
            {
                return (0, Invariant($"The guarantees '{name}:{guarantee}' within role '{role}' exceed its limit '{name}:{limit}'"));
            }

            var parent = RolePath.Upwards(role).Skip(1).FirstOrDefault(quotas.ContainsKey, "");
            sums[parent] = Math.Round(sums.GetValueOrDefault(parent) + guarantee, 3);
        }

        return (sums.GetValueOrDefault(""), null);
    }
}
