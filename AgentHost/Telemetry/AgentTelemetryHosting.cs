using System.Diagnostics.Metrics;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Web;
using OpenTelemetry.Metrics;

namespace MesosOrleans.AgentHost.Telemetry;

/// <summary>Collects the agent's instruments for Prometheus and for <c>/metrics/snapshot</c>.</summary>
internal static class AgentTelemetryHosting
{
    public static IServiceCollection AddAgentTelemetry(this IServiceCollection services)
    {
        services.AddMetrics();
        services.AddSingleton<LaterAgentMetrics>();
        // Asked for the numbers by whoever collects, which is not before there is an agent.
        services.AddSingleton(given => new AgentInstruments(given.GetRequiredService<IMeterFactory>(), read =>
        {
            var agent = given.GetRequiredService<AgentService>();
            return given.GetRequiredService<ExecutorService>().Read(machine => read(machine, agent.Standing));
        }, given.GetRequiredService<LaterAgentMetrics>));
        services.AddSingleton(given =>
        {
            // The provider must exist first, or it misses the counters' zeros.
            given.GetRequiredService<MeterProvider>();
            return new FailureInstruments(given.GetRequiredService<IMeterFactory>());
        });
        services.AddSingleton(_ => new SnapshotReader((instrument, _) => AgentInstruments.KeyOf(instrument), AgentInstruments.MeterName));
        services.AddOpenTelemetry().WithMetrics(static metrics => metrics
            .AddMeter(AgentInstruments.MeterName, LimitInstruments.MeterName, TlsInstruments.MeterName, "System.Runtime")
            .AddMeter(Routes.RouterInstruments.MeterName, FailureInstruments.MeterName)
            .LimitSeries(unlimited: Routes.RouterInstruments.MeterName)
            .AddPrometheusExporter());
        return services;
    }
}
