using MesosOrleans.Http;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>Who may ask which endpoint of a silo, once <c>--authenticate_http</c> is given. An endpoint that is not here is for nobody then.</summary>
internal static class SiloRoutes
{
    public static RouteRules Rules { get; } = new(new Dictionary<string, HttpAccess>
    {
        // Whether it lives, and where agents and frameworks can authenticate: they could not before they know.
        ["/master/health"] = HttpAccess.Open,
        ["/master/ready"] = HttpAccess.Open,
        ["/master/gateways"] = HttpAccess.Open,
        ["/master/version"] = HttpAccess.Open,
        ["/master/ca"] = HttpAccess.Open,
        // The body has a token or a login.
        ["/master/join"] = HttpAccess.Open,
        ["/ping"] = HttpAccess.Open,
        ["/ui/login"] = HttpAccess.Open,
        ["/ui/logout"] = HttpAccess.Open,

        ["/master"] = HttpAccess.Read,
        ["/master/access.json"] = HttpAccess.Read,
        ["/master/passes"] = HttpAccess.Read,
        ["/master/redirect"] = HttpAccess.Read,
        ["/master/machines"] = HttpAccess.Read,
        ["/master/state.json"] = HttpAccess.Read,
        ["/master/state"] = HttpAccess.Read,
        ["/master/state-summary"] = HttpAccess.Read,
        ["/master/frameworks"] = HttpAccess.Read,
        ["/master/slaves"] = HttpAccess.Read,
        ["/master/reservations"] = HttpAccess.Read,
        ["/master/explain"] = HttpAccess.Read,
        ["/master/problems"] = HttpAccess.Read,
        ["/master/timeline"] = HttpAccess.Read,
        ["/master/drain_plan"] = HttpAccess.Read,
        ["/master/tasks.json"] = HttpAccess.Read,
        ["/master/tasks"] = HttpAccess.Read,
        ["/master/roles.json"] = HttpAccess.Read,
        ["/master/roles"] = HttpAccess.Read,
        // A POST also needs a principal that may make changes.
        ["/master/maintenance/schedule"] = HttpAccess.Read,
        ["/master/maintenance/status"] = HttpAccess.Read,
        // It only echoes, unless the principal may make changes.
        ["/master/observe"] = HttpAccess.Read,
        ["/master/flags"] = HttpAccess.Read,
        ["/master/stats.json"] = HttpAccess.Read,
        ["/registrar(1)/registry"] = HttpAccess.Read,
        ["/metrics/snapshot"] = HttpAccess.Read,
        ["/metrics"] = HttpAccess.Read,
        ["/files/*"] = HttpAccess.Read,
        ["/system/stats.json"] = HttpAccess.Read,
        ["/__processes__"] = HttpAccess.Read,
        ["/help/{**subject}"] = HttpAccess.Read,
        // Each call has a rule of its own besides.
        ["/master/api/v1"] = HttpAccess.Read,
        ["/master/quota"] = HttpAccess.Read,
        ["/master/weights"] = HttpAccess.Read,
        // A change also needs the rights to launch the tasks.
        ["/v2/*"] = HttpAccess.Read,
        // What is nowhere: only who may read is told.
        ["/{*path:nonfile}"] = HttpAccess.Read,
        ["/{**path:file}"] = HttpAccess.Read,

        // The pages, what they are made of, and how they live. What they change asks by itself.
        ["/ui"] = HttpAccess.Read,
        ["/ui/*"] = HttpAccess.Read,
        ["/_blazor"] = HttpAccess.Read,
        ["/_blazor/*"] = HttpAccess.Read,
        ["/_framework/*"] = HttpAccess.Read,
        ["/_content/*"] = HttpAccess.Read,

        ["/logging/toggle"] = HttpAccess.Change,
        ["/profiler/start"] = HttpAccess.Change,
        ["/profiler/stop"] = HttpAccess.Change,
        ["/dashboard"] = HttpAccess.Change,
        ["/dashboard/*"] = HttpAccess.Change,

        ["/master/api/v1/scheduler"] = HttpAccess.Framework,
        ["/master/kill"] = HttpAccess.Framework,
        ["/master/task_state"] = HttpAccess.Framework,

        ["/master/reserve"] = HttpAccess.Known,
        ["/master/unreserve"] = HttpAccess.Known,
        ["/master/create-volumes"] = HttpAccess.Known,
        ["/master/destroy-volumes"] = HttpAccess.Known,
        ["/master/shutdown"] = HttpAccess.Known,
        ["/master/teardown"] = HttpAccess.Known,
        ["/master/machine/down"] = HttpAccess.Known,
        ["/master/machine/up"] = HttpAccess.Known,
        ["/master/machines/*"] = HttpAccess.Known,
        ["/master/exec_ticket"] = HttpAccess.Known,
        ["/master/session"] = HttpAccess.Known,
        ["/registrar(1)/replicas"] = HttpAccess.Known,
    });
}
