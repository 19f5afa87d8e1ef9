using System.Net;
using System.Net.Sockets;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Cli.Services;
using MesosOrleans.Connection;
using MesosOrleans.Exec;
using MesosOrleans.Flags;
using MesosOrleans.Tasks;

namespace MesosOrleans.Cli.Exec;

/// <summary>A port of this machine, and the task's port if the user has named it.</summary>
internal readonly record struct PortPair(int Local, int? Remote);

/// <summary>Opens a tunnel for each connection. It stays with one task, and looks its name up again when that task has gone.</summary>
internal sealed class PortForwarder(MasterHttp master, FlagValues values, string task) : IDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);

    private readonly SlavePasses _passes = new(master);
    private volatile ExecTarget? _target;

    /// <summary>Finds out whether the caller may reach the port, and returns its description.</summary>
    public async Task<string> Check(PortPair pair, CancellationToken cancel)
    {
        var target = _target ??= await Find(cancel);
        using var http = await target.OpenClient(master, _passes, cancel);
        using var answer = await Ask(http, target, pair, upgrades: false, cancel);
        var port = (await answer.Content.ReadAsStringAsync(cancel)).Trim();
        return $"port {port} of {TaskNames.Of(target.TaskId, target.TaskId)}";
    }

    /// <summary>A failure ends only this connection.</summary>
    public async Task Serve(Socket client, PortPair pair, CancellationToken cancel)
    {
        using var connection = client;
        try
        {
            client.NoDelay = true;
            var known = _target;
            try
            {
                await Join(known ?? await Find(cancel), client, pair, cancel);
            }
            catch (TaskGoneException) when (known is not null)
            {
                _target = null;
                await Join(await Find(cancel), client, pair, cancel);
            }
        }
        catch (Exception e) when (e is CliException or IOException or MasterUnreachableException or NotAuthenticatedException)
        {
            ServiceSession.Report($"mesos port-forward: {e.Message}");
            client.Close(0);
        }
    }

    public void Dispose() => _passes.Dispose();

    private async Task Join(ExecTarget target, Socket client, PortPair pair, CancellationToken cancel)
    {
        using var http = await OpenClient(target, cancel);
        using var answer = await Ask(http, target, pair, upgrades: true, cancel);
        _target = target;
        await using var tunnel = await answer.Content.ReadAsStreamAsync(cancel);
        await PortTunnel.Run(client, tunnel, cancel);
    }

    private async Task<HttpClient> OpenClient(ExecTarget target, CancellationToken cancel)
    {
        try
        {
            return await target.OpenClient(master, _passes, cancel);
        }
        catch (Transport.SiloException e) when (e.Status == HttpStatusCode.NotFound)
        {
            throw new TaskGoneException($"the agent of task {target.TaskId} has left the cluster");
        }
    }

    /// <summary>A service's name means its first ready copy.</summary>
    private async Task<ExecTarget> Find(CancellationToken cancel)
    {
        var state = await WorkNames.ReadState(master, [task], cancel);
        var framework = values.Get(SandboxTarget.Framework);
        var copies = TaskFinder.OfWork(state, task, framework).FindAll(one => one is { IsLive: true, Task.State: "TASK_RUNNING" });
        var service = copies is [var first, _, ..] ? await ServiceLogs.Find(master, WorkNames.Of(first)!, cancel) : null;
        var best = (service?.Tasks ?? []).OrderBy(copy => (copy.Stopping is true, copy.Healthy is not true, copy.Index))
            .Select(copy => copies.Find(one => one.Task.Id == copy.Id)).FirstOrDefault(one => one is not null);
        return await ExecTarget.Of(master, values, state, best ?? TaskFinder.One(state, task, framework), cancel);
    }

    private async Task<HttpResponseMessage> Ask(HttpClient http, ExecTarget target, PortPair pair, bool upgrades, CancellationToken cancel)
    {
        var agent = target.Sandbox.Address;
        var port = pair.Remote is { } remote ? $"port={remote}" : $"local={pair.Local}";
        var query = $"container_id={Uri.EscapeDataString(target.Container)}&task_id={Uri.EscapeDataString(target.TaskId)}&{port}";
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{master.Scheme}://{agent}{PortTunnel.Route}?{query}");
        if (upgrades)
        {
            request.Headers.Connection.Add("Upgrade");
            request.Headers.Upgrade.ParseAdd(PortTunnel.Protocol);
        }

        var answer = await Send(http, request, cancel);
        if (answer.StatusCode == (upgrades ? HttpStatusCode.SwitchingProtocols : HttpStatusCode.OK)) return answer;

        using (answer)
        {
            var reason = (await answer.Content.ReadAsStringAsync(cancel)).Trim();
            throw answer.StatusCode switch
            {
                HttpStatusCode.Gone => new TaskGoneException($"task {target.TaskId} is not running"),
                HttpStatusCode.NotFound => new CliException($"the agent at {agent} cannot forward ports; upgrade it"),
                var status => new CliException($"the agent at {agent} answers {(int)status}: {reason}"),
            };
        }
    }

    private static async Task<HttpResponseMessage> Send(HttpClient http, HttpRequestMessage request, CancellationToken cancel)
    {
        try
        {
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel).WaitAsync(AnswerTimeout, cancel);
        }
        catch (Exception e) when (e is HttpRequestException or TimeoutException)
        {
            throw new TaskGoneException($"the agent at {request.RequestUri!.Authority} does not answer: {TlsException.ReasonOf(e)}");
        }
    }

    private sealed class TaskGoneException(string message) : IOException(message);
}
