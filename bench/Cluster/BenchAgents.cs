using MesosOrleans.Connection;
using MesosOrleans.Links;
using MesosOrleans.Silo;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>The agents of a bench, real or emulated; they end with it.</summary>
internal sealed class BenchAgents : IAsyncDisposable
{
    /// <summary>Emulated agents share so many connections, as an operator's are spread over gateways.</summary>
    private const int Connections = 4;

    /// <summary>And more where they are many: a gateway reads 5,000 messages a second of one connection, which a real agent has for itself.</summary>
    private const int AgentsPerConnection = 4_000;

    /// <summary>What each of them has: more than any bench takes.</summary>
    public static readonly Resources Each = Resources.Parse("cpus:10000;mem:1000000;disk:1000000");

    private readonly BenchCgroups _cgroups = new();
    private readonly List<IAsyncDisposable> _parts = [];

    /// <summary>How long this process took to connect, before the first emulated agent said anything.</summary>
    public TimeSpan Connecting { get; private init; }

    /// <summary>The real ones.</summary>
    public IEnumerable<BenchProgram> Programs => _parts.OfType<BenchProgram>();

    /// <summary>Agents of this process that answer RUNNING and FINISHED at once. Ends when all are registered.</summary>
    public static async Task<BenchAgents> Emulated(
        string master, int count, Resources each, CancellationToken cancel, BenchSecurity? security = null, bool checkpoint = false)
    {
        var begin = TimeProvider.System.GetTimestamp();
        var connections = await Connect(master, count, cancel, security);
        var agents = new BenchAgents { Connecting = TimeProvider.System.GetElapsedTime(begin) };
        var emulated = Enumerable.Range(0, count)
            .Select(i => new EmulatedAgent(connections[i % connections.Length], i, each, SlottedTime.Shared, checkpoint)).ToArray();
        agents._parts.AddRange(emulated);
        agents._parts.AddRange(connections);
        await Task.WhenAll(emulated.Select(agent => agent.Registered)).WaitAsync(cancel);
        return agents;
    }

    /// <summary>The same, each with a link of its own, as real agents have.</summary>
    public static async Task<BenchAgents> Linked(string master, int count, Resources each, BenchSecurity security, CancellationToken cancel)
    {
        var agents = new BenchAgents();
        await Parallel.ForAsync(0, count, cancel, async (number, stop) =>
        {
            var link = new AgentLink(master, security.Options, SlottedTime.Shared);
            await link.Start(stop);
            var agent = new EmulatedAgent(link, number, each, SlottedTime.Shared);
            lock (agents._parts)
            {
                agents._parts.AddRange(agent, link);
            }

            await agent.Registered.WaitAsync(stop);
        });
        return agents;
    }

    /// <summary>The connections that so many emulated agents share.</summary>
    public static Task<MasterConnection[]> Connect(string master, int count, CancellationToken cancel, BenchSecurity? security = null)
    {
        var options = security?.Options;
        return Task.WhenAll(Enumerable.Range(0, Math.Max(Math.Min(count, Connections), count / AgentsPerConnection)).Select(_ => MasterConnection.Connect(master, options, cancel)));
    }

    /// <summary>Agent processes. Ends when all are registered.</summary>
    public static async Task<BenchAgents> Real(
        string master, int count, Resources each, IEnumerable<string> isolation, CancellationToken cancel, BenchSecurity? security = null)
    {
        var agents = new BenchAgents();
        try
        {
            for (var i = 0; i < count; i++)
            {
                cancel.ThrowIfCancellationRequested();
                agents._parts.Add(await BenchProgram.Agent(
                    master, [$"--resources={each}", $"--isolation={string.Join(',', isolation)}", $"--cgroups_root={agents._cgroups.Root(i)}", .. security?.AgentFlags ?? []]));
            }
        }
        catch
        {
            await agents.DisposeAsync();
            throw;
        }

        return agents;
    }

    /// <summary>One more, that ends with them.</summary>
    public T Add<T>(T part)
        where T : IAsyncDisposable
    {
        _parts.Add(part);
        return part;
    }

    public async ValueTask DisposeAsync()
    {
        // The agents before the connections that they use.
        await Task.WhenAll(_parts.Where(part => part is not (MasterConnection or AgentLink)).Select(part => part.DisposeAsync().AsTask()));
        await Task.WhenAll(_parts.Where(part => part is MasterConnection or AgentLink).Select(part => part.DisposeAsync().AsTask()));
        _cgroups.Dispose();
    }
}
