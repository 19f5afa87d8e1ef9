using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace MesosOrleans.Bench.Tasks;

/// <summary>The least that a batch of tasks can cost a silo: one call of a client in and one push to an observer out, both of which carry and do nothing.</summary>
internal static class FloorBench
{
    private const string Path = "/bench/push";
    private const int AtOnce = 64, Rounds = 300;

    /// <summary>Microseconds of the silo's processor for a call, for a push, and for both divided among the tasks of a batch.</summary>
    public static async Task<JsonObject> Run(MasterConnection connection, BenchProgram silo, double tasksPerBatch, CancellationToken cancel)
    {
        using var http = new HttpClient();
        var (slave, idle) = (connection.Client.Slave(new SlaveId("floor")), new IdleObserver());
        var observer = connection.Client.CreateObjectReference<IAgentObserver>(idle).GetGrainId();
        var call = await Cost(silo, () => Repeat(() => slave.Confirm(Epoch.None)));
        var push = await Cost(silo, () => http.GetStringAsync(new Uri(silo.Address, $"{Path}?to={Uri.EscapeDataString(observer.ToString())}"), cancel));
        GC.KeepAlive(idle);
        return new JsonObject { ["call_us"] = Math.Round(call, 1), ["push_us"] = Math.Round(push, 1), ["task_us"] = Math.Round((call + push) / tasksPerBatch, 2) };
    }

    /// <summary>Of the second time: during the first its code is optimized.</summary>
    private static async Task<double> Cost(BenchProgram silo, Func<Task> all)
    {
        await all();
        var before = silo.CpuSeconds;
        await all();
        return 1e6 * (silo.CpuSeconds - before) / (AtOnce * Rounds);
    }

    private static async Task Repeat(Func<Task> one)
    {
        for (var round = 0; round < Rounds; round++)
            await Task.WhenAll(Enumerable.Range(0, AtOnce).Select(_ => one()));
    }

    /// <summary>In a silo of the bench: pushes to the observer that is named.</summary>
    internal sealed class PushFilter : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Map(Path, push => push.Run(http =>
            {
                var observer = http.RequestServices.GetRequiredService<IGrainFactory>().GetGrain<IAgentObserver>(GrainId.Parse(http.Request.Query["to"]!));
                return Repeat(() => observer.Ping(Epoch.None));
            }));
            next(app);
        };
    }

    private sealed class IdleObserver : IAgentObserver
    {
        public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => Task.FromResult(Receipt.Taken);

        public Task<Receipt> Ping(Epoch epoch) => Task.FromResult(Receipt.Taken);
    }
}
