using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>
/// The service scheduler's framework. It acts for many users, and the ACLs are asked about each of them when they make a change. They do
/// not apply to the framework itself, so nobody else may use its principal or take it over.
/// </summary>
internal static class HostedFramework
{
    public const string Principal = Values.Resource.ServicesPrincipal;

    public const string Refusal = $"The principal '{Principal}' and its framework are reserved for the service scheduler";

    /// <summary>The gateways refuse such a subscription, and those of HTTP and libmesos schedulers never look like this.</summary>
    public static bool IsClaimedBy(SchedulerSubscription subscription) => subscription is { Http: null, Info.Principal: Principal };

    /// <summary>A restored scheduler finds its tasks by the principal, because any framework could imitate their IDs and labels.</summary>
    public static ImmutableArray<FrameworkId> Among(ImmutableArray<FrameworkInfo> frameworks) =>
        frameworks.IsEmpty ? [] : [.. frameworks.Where(one => one.Principal == Principal).Select(one => one.Id).OfType<FrameworkId>()];
}
