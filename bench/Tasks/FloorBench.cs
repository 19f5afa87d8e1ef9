using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace MesosOrleans.Bench.Tasks;

/// <summary>The least that a batch of tasks can cost a silo: one call of a client in and one push to an observer out, both of which carry and do nothing.</summary>
internal static class FloorBench
{
    private const string Path = "/bench/push";

    /// <summary>Together fewer than a gateway reads of a connection without a pause; each turn has a connection of its own.</summary>
    private const int AtOnce = 64, Rounds = 75;

    /// <summary>During the first ones the code is optimized.</summary>
    private const int WarmTurns = 4, Turns = 10;

    /// <summary>Microseconds of the silo's processor for a call, for a push, and for both divided among the tasks of a batch.</summary>
    public static async Task<JsonObject> Run(BenchProgram silo, double tasksPerBatch, CancellationToken cancel)
    {
        using var http = new HttpClient();
        var idle = new IdleObserver();
        var call = await Call(silo, cancel);
        var push = await Cost(silo, grains => Push(grains.CreateObjectReference<IAgentObserver>(idle).GetGrainId()), cancel);
        GC.KeepAlive(idle);
        return new JsonObject { ["call_us"] = Math.Round(call, 1), ["push_us"] = Math.Round(push, 1), ["task_us"] = Math.Round((call + push) / tasksPerBatch, 2) };

        Task Push(GrainId observer) => http.GetStringAsync(new Uri(silo.Address, $"{Path}?to={Uri.EscapeDataString(observer.ToString())}"), cancel);
    }

    /// <summary>Microseconds of the silo's processor for a call.</summary>
    public static Task<double> Call(BenchProgram silo, CancellationToken cancel) =>
        Cost(silo, grains => Repeat(() => grains.Slave(new SlaveId("floor")).Confirm(Epoch.None)), cancel);

    private static async Task<double> Cost(BenchProgram silo, Func<IGrainFactory, Task> turn, CancellationToken cancel)
    {
        var seconds = 0.0;
        for (var number = -WarmTurns; number < Turns; number++)
        {
            await using var connection = await MasterConnection.Connect(silo.Master, cancel: cancel);
            var before = silo.CpuSeconds;
            await turn(connection.Client);
            seconds += number < 0 ? 0 : silo.CpuSeconds - before;
        }

        return 1e6 * seconds / (Turns * Rounds * AtOnce);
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
            app.Map(Path, push => push.Run(Push));
            next(app);
        };

        private static async Task Push(HttpContext http)
        {
            var observer = http.RequestServices.GetRequiredService<IGrainFactory>().GetGrain<IAgentObserver>(GrainId.Parse(http.Request.Query["to"]!));
            await Repeat(Ping);

            Task Ping() => observer.Ping(Epoch.None);
        }
    }

    private sealed class IdleObserver : IAgentObserver
    {
        public Task<Receipt> Deliver(Epoch epoch, Batch<AgentCommand> commands) => Task.FromResult(Receipt.Taken);

        public Task<Receipt> Ping(Epoch epoch) => Task.FromResult(Receipt.Taken);
    }
}
