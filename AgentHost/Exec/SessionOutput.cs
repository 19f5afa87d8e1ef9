using System.Threading.Channels;
using MesosOrleans.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Web;
using MesosOrleans.Wire;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>One response that streams a session's output. It queues a single record, so a slow reader slows the command.</summary>
internal sealed class SessionOutput(HttpContext http, MessageFormat format, bool isRecordIo)
{
    private readonly Channel<ProcessIo> _records = Channel.CreateBounded<ProcessIo>(1);

    /// <summary>Returns null after refusing a request that accepts no format of ours.</summary>
    public static async Task<SessionOutput?> Negotiate(HttpContext http)
    {
        string? accept = http.Request.Headers.Accept, messages = http.Request.Headers[ExecWire.MessageAccept];
        var isRecordIo = accept?.Contains(ExecWire.RecordIoType, StringComparison.OrdinalIgnoreCase) == true;
        if ((isRecordIo || messages is null) && MessageFormats.Accepted(isRecordIo ? messages : accept) is { } format)
            return new SessionOutput(http, format, isRecordIo);
        await ApiCall.Refuse(http, StatusCodes.Status406NotAcceptable,
            "Expecting 'Accept' to allow application/recordio, and 'Message-Accept' application/json or application/x-protobuf");
        return null;
    }

    /// <summary>Drops the record if the reader has gone.</summary>
    public async Task Send(ProcessIo record)
    {
        while (!_records.Writer.TryWrite(record))
        {
            if (!await _records.Writer.WaitToWriteAsync()) return;
        }
    }

    /// <summary>Joins the session's readers before it first waits, and returns when the session or the connection has closed.</summary>
    public async Task Serve(ExecSession session, TimeSpan heartbeat, TimeProvider time, CancellationToken cancel)
    {
        session.Readers[this] = true;
        try
        {
            await Serve(session.Closed.Task, heartbeat, time, cancel);
        }
        finally
        {
            session.Readers.TryRemove(this, out _);
        }
    }

    /// <summary>Streams what is sent, until <paramref name="closed"/> completes or the connection closes.</summary>
    public async Task Serve(Task closed, TimeSpan heartbeat, TimeProvider time, CancellationToken cancel)
    {
        _ = closed.ContinueWith(_ => _records.Writer.TryComplete(), TaskScheduler.Default);
        try
        {
            if (http.Features.Get<IHttpMinResponseDataRateFeature>() is { } rate) rate.MinDataRate = null;
            http.Response.ContentType = isRecordIo ? ExecWire.RecordIoType : format.ContentType();
            if (isRecordIo) http.Response.Headers[ExecWire.MessageType] = format.ContentType();
            await http.Response.Body.FlushAsync(cancel);
            using var timer = time.CreateTimer(_ => _records.Writer.TryWrite(ProcessIo.HeartbeatOf(heartbeat)), null, heartbeat, heartbeat);
            await foreach (var record in _records.Reader.ReadAllAsync(cancel))
                await http.Response.Body.WriteAsync(RecordIo.Frame(ProcessIoCodec.Instance.Write(record, format, Dialect.V1)), cancel);
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            http.Abort();
        }
        finally
        {
            _records.Writer.TryComplete();
        }
    }
}
