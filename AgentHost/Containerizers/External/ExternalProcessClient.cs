using System.IO.Pipes;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Linux;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>
/// A program of a call while it runs: <c>/bin/sh -c "PROGRAM COMMAND"</c> (rule 18.2), or the program itself where that is the same, in a session of its own, as the agent's user, with a pipe on its standard input that stays open
/// and, if it has a result, one on its output.
/// Reading and writing wait in the runtime's one poll loop, not in a thread per call.
/// </summary>
internal sealed class ExternalProcessClient : IDisposable
{
    /// <summary>The descriptor of a launch's report: what a program says there that stays with its container.</summary>
    public const int Report = 3;

    private readonly SafePipeHandle _outputEnd;

    private ExternalProcessClient(SpawnedProcess process, SafePipeHandle input, SafePipeHandle output)
    {
        (Pid, Ended, _outputEnd) = (process.Pid, process.Ended, output);
        Input = new AnonymousPipeClientStream(PipeDirection.Out, input);
        Output = new AnonymousPipeClientStream(PipeDirection.In, output);
    }

    /// <summary>Also its session's and its group's.</summary>
    public int Pid { get; }

    /// <summary>Null for a child of the agent.</summary>
    public Task<int?>? Ended { get; }

    /// <summary>Its standard input.</summary>
    public Stream Input { get; }

    /// <summary>Its standard output, of a launch its report; at its end at once if the call has neither.</summary>
    public Stream Output { get; }

    /// <summary>True if reading would not wait.</summary>
    public bool IsReadable => ExternalNative.IsReadable(_outputEnd);

    /// <param name="command">For the shell.</param>
    /// <param name="call">The call.</param>
    /// <param name="directory">Where it starts.</param>
    /// <param name="errors">Its standard error is appended to this file.</param>
    /// <exception cref="LaunchFailedException">The shell or the directory cannot be used.</exception>
    public static ExternalProcessClient Start(string command, ExternalCall call, string directory, string errors)
    {
        // A container that has put something else in its place has no log, and is ended all the same.
        using var errorsFile = OutputFileStore.Append(errors) ?? ExternalNative.OpenNull();
        using var nothing = ExternalNative.OpenNull();
        var (inputRead, inputWrite) = ExternalNative.Pipe();
        var (outputRead, outputWrite) = ExternalNative.Pipe();
        try
        {
            // What a container inherits of a call without a result must not break when the call is over, so that gets no pipe.
            var output = call.Command.HasResult() ? outputWrite.DangerousGetHandle() : nothing.DangerousGetHandle();
            string[] environment = [.. call.Environment.Select(variable => $"{variable.Key}={variable.Value}")];
            int[] descriptors = [(int)inputRead.DangerousGetHandle(), (int)output, (int)errorsFile.DangerousGetHandle()];
            if (call.Command == ContainerizerCommand.Launch) descriptors = [.. descriptors, (int)outputWrite.DangerousGetHandle()];
            var options = new SpawnOptions { Descriptors = descriptors, Directory = directory };
            SpawnedProcess process;
            // What cannot be started so, the shell tries too, and tells why not.
            if (PlainCommand.Words(command) is not { } words
                || SpawnedProcess.Start(call.Route, words[0], words, environment, options, out process) != 0)
            {
                var errno = SpawnedProcess.Start(call.Route, "/bin/sh", ["sh", "-c", command], environment, options, out process);
                if (errno != 0) throw new LaunchFailedException($"cannot start /bin/sh in {directory}", errno);
            }

            return new ExternalProcessClient(process, inputWrite, outputRead);
        }
        catch
        {
            inputWrite.Dispose();
            outputRead.Dispose();
            throw;
        }
        finally
        {
            inputRead.Dispose();
            outputWrite.Dispose();
        }
    }

    public void Dispose()
    {
        Input.Dispose();
        Output.Dispose();
    }
}
