using System.IO.Pipelines;
using System.Net;
using System.Text;

namespace MesosOrleans.Libprocess;

/// <summary>Takes a message, whose body is null if it was too large. The connection's next message waits for the result.</summary>
public delegate ValueTask<HttpStatusCode> MessageHandler(MessageHead head, ReadOnlyMemory<byte>? body);

/// <summary>Reads the messages of an incoming connection.</summary>
public static class MessageReceiver
{
    /// <summary>For the first byte only. After a message a connection may idle for ever: an executor ends if it is closed.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(130);

    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(30);

    /// <returns>True if something else than a message comes next, which is left unread. False at the end of the stream.</returns>
    /// <exception cref="InvalidDataException">The peer broke the framing.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled, or the peer stalled.</exception>
    public static async Task<bool> Run(
        PipeReader input, PipeWriter output, MessageParser parser, MessageHandler handle, TimeProvider time, CancellationToken cancel)
    {
        using var deadline = new CancellationTokenSource(SilenceTimeout, time);
        await using var cancelling = cancel.Register(deadline.Cancel);
        var isTimingMessage = false;
        while (true)
        {
            var read = await input.ReadAsync(deadline.Token);
            var rest = read.Buffer;
            ParseResult result;
            while ((result = parser.Read(ref rest)) is ParseResult.Message or ParseResult.TooLarge)
            {
                deadline.CancelAfter(Timeout.InfiniteTimeSpan);
                isTimingMessage = false;
                var status = await handle(parser.Head!, result is ParseResult.Message ? parser.Body : default(ReadOnlyMemory<byte>?));
                if (parser.Head!.WantsResponse)
                {
                    var response = $"HTTP/1.1 {status:D} {status}\r\nContent-Length: 0\r\n\r\n";
                    await output.WriteAsync(Encoding.ASCII.GetBytes(response), cancel);
                }
            }

            if (!isTimingMessage && (parser.IsWithinMessage || !rest.IsEmpty))
            {
                isTimingMessage = true;
                deadline.CancelAfter(MessageTimeout);
            }

            input.AdvanceTo(rest.Start, result is ParseResult.OtherProtocol ? rest.Start : rest.End);
            if (result is ParseResult.OtherProtocol || read.IsCompleted)
            {
                return result is ParseResult.OtherProtocol;
            }
        }
    }
}
