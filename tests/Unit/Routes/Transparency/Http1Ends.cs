using System.Net.Sockets;

namespace MesosOrleans.Tests.Unit.Routes.Transparency;

/// <summary>Both ends of a play in HTTP/1.1, byte by byte.</summary>
internal static class Http1Ends
{
    public static async Task Serve(NetworkStream stream, Func<Play> current)
    {
        var wire = new Wire(stream);
        while (await wire.ReadHead() is { } head)
        {
            var play = current();
            var serving = Serve(wire, head, play);
            await play.ServerIsDone.Follow(serving);
            if (await serving) continue;

            // As real servers do, it reads on for a while, so that no reset overtakes its answer.
            stream.Socket.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null);
            return;
        }
    }

    public static async Task Ask(Stream stream, Play play)
    {
        var wire = new Wire(stream);
        var script = play.Script;
        var expect = script.Order == Order.WaitsForContinue ? "Expect: 100-continue\r\n" : "";
        var framing = FramingOf(script.RequestFraming, script.RequestBody);
        await wire.Write($"{script.Method} {script.Target} HTTP/1.1\r\nHost: a.test\r\n{Lines(script.RequestFields)}{expect}{framing}\r\n");
        if (expect != "") play.ClientSees((await wire.ReadHead())!.StartLine, []);

        var sending = SendBody(wire, play);
        var head = (await wire.ReadHead())!;
        play.ClientSees(head.StartLine, head.Fields);
        play.ClientHasHead.Set();
        try
        {
            if (script.HasResponseBody) play.ClientSees(await wire.ReadBody(head, untilClosed: true, play.ClientHasBodyStart.Set));
            if (script.Order != Order.RefusesBeforeBody) await sending;
        }
        catch (IOException)
        {
            play.ClientSeesBreak();
        }
    }

    private static async Task SendBody(Wire wire, Play play)
    {
        var isChunked = play.Script.RequestFraming == Framing.Chunked;
        await play.SendRequestBody(part => wire.Write(isChunked ? Wire.Chunk(part) : part));
        if (isChunked) await wire.Write("0\r\n\r\n");
    }

    private static async Task<bool> Serve(Wire wire, Head head, Play play)
    {
        var script = play.Script;
        play.ServerSees(head.StartLine[..head.StartLine.LastIndexOf(' ')], head.Fields);
        if (head["Expect"] is not null) await wire.Write("HTTP/1.1 100 Continue\r\n\r\n");

        var isChunked = script.ResponseFraming == Framing.Chunked;
        var framing = FramingOf(script.ResponseFraming, script.ResponseBody);
        var isWhole = await play.Respond(
            () => wire.ReadBody(head, untilClosed: false, play.ServerHasBodyStart.Set),
            () => wire.Write($"HTTP/1.1 {script.Status} {script.Reason}\r\n{Lines(script.ResponseFields)}{framing}\r\n"),
            part => wire.Write(isChunked ? Wire.Chunk(part) : part));
        if (isWhole && isChunked) await wire.Write("0\r\n\r\n");
        return isWhole && script.ResponseFraming != Framing.UntilClosed && script.Order != Order.RefusesBeforeBody;
    }

    private static string Lines(List<Field> fields) => string.Concat(fields.Select(field => $"{field.Name}: {field.Value}\r\n"));

    private static string FramingOf(Framing framing, string body) => framing switch
    {
        Framing.Length => $"Content-Length: {body.Length}\r\n",
        Framing.Chunked => "Transfer-Encoding: chunked\r\n",
        _ => "",
    };
}
