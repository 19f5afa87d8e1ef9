using System.Diagnostics.Metrics;
using MesosOrleans.AgentHost.Telemetry;
using Microsoft.Extensions.DependencyInjection;

namespace MesosOrleans.Tests.Unit.Metrics;

/// <summary>Instruments that nobody collects.</summary>
internal static class Meters
{
    public static IMeterFactory Factory() => new ServiceCollection().AddMetrics().BuildServiceProvider().GetRequiredService<IMeterFactory>();

    public static AgentInstruments Agent() => new(
        Factory(),
        _ => 0,
        () => throw new InvalidOperationException("These instruments are not collected."));
}
