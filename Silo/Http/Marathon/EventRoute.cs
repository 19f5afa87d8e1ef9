using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>
/// <c>/v2/events</c>. Each stream follows the scheduler's events by a cursor, so a slow reader costs no memory and a stream outlives a
/// failover.
/// </summary>
internal sealed class EventRoute(MarathonRequest request)
{
    private readonly SchedulerClient _scheduler = new(request);
    private readonly string[] _types = request.Values("event_type");
    private readonly StringBuilder _pending = new();

    public async Task<IResult> Answer()
    {
        if (request is not { Method: "GET", Parts: [] }) throw request.NoRoute();
        var http = request.Http;
        Add(EventWriter.Attached(http.Connection.RemoteIpAddress?.ToString(), request.Now));
        var cursor = await Resynchronize();
        http.Response.ContentType = "text/event-stream";
        http.Response.Headers.CacheControl = "no-cache";
        using var end = CancellationTokenSource.CreateLinkedTokenSource(
            http.RequestAborted, request.Service<IHostApplicationLifetime>().ApplicationStopping);
        try
        {
            while (!HttpMethods.IsHead(http.Request.Method))
            {
                // An empty line keeps proxies from closing an idle stream.
                await http.Response.WriteAsync(_pending.Length > 0 ? _pending.ToString() : "\r\n", end.Token);
                _pending.Clear();
                cursor = await Follow(cursor, end.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException || ApiEndpoints.IsOutage(e))
        {
            // The end of the stream sends the client to another silo.
        }

        return TypedResults.Empty;
    }

    private async Task<long> Follow(long cursor, CancellationToken cancel)
    {
        var batch = await _scheduler.Ask(grain => grain.Events(cursor).WaitAsync(cancel));
        foreach (var e in batch.Events)
        {
            if (e.Service is { } app ? _scheduler.Shows(app) : await _scheduler.Lists(e.Deployment!)) Add(EventWriter.Write(e));
        }

        return batch.Missed ? await Resynchronize() : batch.Cursor;
    }

    /// <summary>
    /// Repeats the status of one task. Load balancers read the apps only after an event, and would otherwise never learn what happened
    /// during a reconnection or failover.
    /// </summary>
    private async Task<long> Resynchronize()
    {
        var view = await _scheduler.Read();
        if (view.Services.SelectMany(app => app.Tasks).FirstOrDefault() is { } task)
        {
            Add(EventWriter.Write(new ServiceEvent { Type = ServiceEventType.StatusUpdate, At = request.Now, Task = task }));
        }

        return view.Cursor;
    }

    private void Add(JsonObject e)
    {
        var type = (string)e["eventType"]!;
        if (_types is [] || _types.Contains(type)) _pending.Append("event: " + type + "\r\ndata: " + e.ToJsonString() + "\r\n\r\n");
    }
}
