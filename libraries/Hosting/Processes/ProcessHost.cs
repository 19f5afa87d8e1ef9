using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace MesosOrleans.Hosting;

/// <summary>A host as the whole of a process.</summary>
public static class ProcessHost
{
    /// <summary>Starts it, and returns when it has been told to end and has ended; told so while it starts, it ends just the same.</summary>
    public static async Task Run(IHost host, Action started)
    {
        var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
        try
        {
            await host.StartAsync();
            started();
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // Orleans refuses to stop a silo that is still starting; whoever disposes the host ends what there is of it.
            return;
        }

        var stopping = Task.Delay(Timeout.Infinite, lifetime.ApplicationStopping);
        await stopping.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await Stop(host);
    }

    /// <summary>The host rethrows what has ended a background service. That is a crash only if it has caused the stop.</summary>
    private static async Task Stop(IHost host)
    {
        var services = host.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();
        var isOrdered = FailuresOf(services) is [];
        try
        {
            await host.StopAsync();
        }
        catch (Exception e) when (isOrdered && PartsOf(e).All(FailuresOf(services).Contains))
        {
            // The stop has cut a service's call short, and the host has logged that.
        }
    }

    private static List<Exception> FailuresOf(List<BackgroundService> services) =>
        [.. services.Select(service => service.ExecuteTask?.Exception).OfType<Exception>().SelectMany(PartsOf)];

    private static IEnumerable<Exception> PartsOf(Exception failure) =>
        failure is AggregateException several ? several.Flatten().InnerExceptions : [failure];
}
