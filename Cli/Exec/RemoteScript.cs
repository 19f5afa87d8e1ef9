using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text;
using MesosOrleans.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Exec;

/// <summary>Runs one shell script in a task, with a stream as its input or its output.</summary>
internal sealed class RemoteScript(ExecTarget target, ExecClient client, string script, string[] arguments)
{
    private const int MaxErrorBytes = 4 << 10, NotFound = 127;

    private readonly List<byte> _errors = [];

    /// <exception cref="CliException">The script has failed.</exception>
    public async Task Read(Func<Stream, Task> read, CancellationToken cancel)
    {
        using var response = await Launch(cancel);
        var exit = client.Wait(cancel);
        var output = new Pipe();
        var receiving = Receive(response, output.Writer, cancel);
        try
        {
            await using var stream = output.Reader.AsStream();
            await read(stream);
            await stream.CopyToAsync(Stream.Null, cancel);
        }
        catch (EndOfStreamException)
        {
            // The script's own error says why its output has ended early.
            await receiving;
            Check(await exit);
            throw;
        }

        await receiving;
        Check(await exit);
    }

    /// <exception cref="CliException">The script has failed.</exception>
    public async Task Write(Func<Stream, Task> write, CancellationToken cancel)
    {
        using var response = await Launch(cancel);
        var exit = client.Wait(cancel);

        // The answer to a streamed request is read only after its end, so an empty one finds out whether input is allowed.
        await client.Send(AsyncEnumerable.Empty<ProcessIo>(), cancel);
        var input = new Pipe();
        var sending = client.Send(Records(input.Reader.AsStream(), cancel), cancel);
        var receiving = Receive(response, PipeWriter.Create(Stream.Null), cancel);
        var writing = write(input.Writer.AsStream(leaveOpen: true));

        // A local failure closes the session without an end of input, so the script cannot take a part for the whole.
        if (await Task.WhenAny(writing, receiving, sending) == writing)
        {
            await writing;
            await input.Writer.CompleteAsync();
        }

        // The agent closes the input when the script ends. If it breaks earlier, the script would wait forever.
        var hasInputEnded = await Task.WhenAny(sending, receiving) == sending;
        if (hasInputEnded && await Task.WhenAny(exit, Task.Delay(TimeSpan.FromSeconds(10), cancel)) != exit) await sending;

        await receiving;
        Check(await exit);
    }

    private static async IAsyncEnumerable<ProcessIo> Records(Stream input, [EnumeratorCancellation] CancellationToken cancel)
    {
        var chunk = new byte[ExecWire.ChunkBytes];
        int count;
        do
        {
            count = await input.ReadAsync(chunk, cancel);
            yield return ProcessIo.Of(ProcessDataType.Stdin, chunk.AsSpan(0, count));
        }
        while (count > 0);
    }

    private Task<HttpResponseMessage> Launch(CancellationToken cancel) =>
        client.Launch(target.CommandOf(["/bin/sh", "-c", script, "cp", .. arguments]), terminal: null, cancel);

    private async Task Receive(HttpResponseMessage response, PipeWriter output, CancellationToken cancel)
    {
        try
        {
            var body = await response.Content.ReadAsStreamAsync(cancel);
            await foreach (var record in ExecWire.Read(body, ProcessIoCodec.Instance, MessageFormat.Protobuf, cancel))
            {
                if (record.Data is not { } data) continue;

                if (data.Type == ProcessDataType.Stderr) _errors.AddRange(data.Data.Take(MaxErrorBytes - _errors.Count));
                else await output.WriteAsync(data.Data.AsMemory(), cancel);
            }

            await output.CompleteAsync();
        }
        catch (Exception e) when (e is HttpRequestException or IOException or MessageException or OperationCanceledException)
        {
            var failure = e is OperationCanceledException ? e : target.Lost(e);
            await output.CompleteAsync(failure);
            throw failure;
        }
    }

    private void Check(int code)
    {
        if (code == 0) return;

        var errors = Encoding.UTF8.GetString([.. _errors]).Trim();
        var advice = code is NotFound or NotFound - 1 ? "\nThe task needs sh and the usual file tools, and tar for a directory." : "";
        throw new CliException($"in the task: {(errors == "" ? $"the copying has ended with {code}" : errors)}{advice}");
    }
}
