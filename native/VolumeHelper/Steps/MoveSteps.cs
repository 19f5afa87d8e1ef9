using System.Net.Sockets;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// Both sides of a move, which run rsync over the agents' connection. The live pass copies and hashes the volume in use. The final pass
/// sends what has changed, and each side reports a digest of all content, which the scheduler compares.
/// </summary>
internal sealed class MoveSteps(StepContext step)
{
    /// <summary>rsync's exit codes for files that it could not send, and that have vanished.</summary>
    private const int Partial = 23, Vanished = 24;

    /// <summary>In place of ssh, this writes the server's command line to descriptor 3.</summary>
    private const string NoteArguments = """--rsh=sh -c 'shift; printf "%s\0" "$@" >&3' note""";

    /// <summary>In place of ssh, this joins rsync to descriptor 3. cat would fail on a full socket that does not block.</summary>
    private static readonly string[] Relay = ["--blocking-io", "--rsh=sh -c 'exec 4<&0; cat <&4 >&3 2>/dev/null & exec cat <&3' relay"];

    private static readonly string[] Rsync =
    [
        "rsync", "--archive", "--hard-links", "--acls", "--xattrs", "--sparse", "--numeric-ids", "--modify-window=-1", "--timeout=300",
        "--stderr=client", $"--exclude=/{TreeWalk.LostAndFound}",
    ];

    private static readonly string[] WholeTree = ["--delete", "--no-inc-recursive", "--info=progress2"];

    private static readonly TimeSpan ReceiverTimeout = TimeSpan.FromMinutes(1);

    /// <summary>The sender starts only when the copy may stop and has ended. The scheduler bounds that wait.</summary>
    private static readonly TimeSpan SenderTimeout = Timeout.InfiniteTimeSpan;

    private readonly ContentDigest _digest = new(step.Scratch.PathOf("hashes"));

    private string ChangedList => step.Scratch.PathOf("changed");

    /// <summary>
    /// A file can change and keep its size and time, so these are compared whatever their times say. Only the changed blocks are written,
    /// which is safe because nothing uses the new volume before the digests agree.
    /// </summary>
    private string[] ChangedFiles => [$"--files-from={ChangedList}", "--from0", "--ignore-times", "--inplace", "--force"];

    public StepResult SendLive()
    {
        // After the flush, a write through a memory mapping changes the file's time again.
        step.Scratch.NoteBeginning();
        step.Flush();
        var volumes = step.Volumes;
        var hashing = ToolProcess.OnThread(() =>
        {
            _digest.Remember(volumes, step.Scratch.Began);
            return true;
        });
        Array.ForEach(volumes, volume => Send(volume, WholeTree, isLive: true));
        hashing.GetAwaiter().GetResult();
        return new() { Scratch = step.Scratch.Path };
    }

    public StepResult ReceiveLive()
    {
        Array.ForEach(step.Volumes, volume => Receive(volume, WholeTree, isLive: true));
        var volumes = step.Volumes;
        var flushing = ToolProcess.OnThread(() =>
        {
            step.Flush();
            return true;
        });
        _digest.Remember(volumes, began: null);
        flushing.GetAwaiter().GetResult();
        return new() { Scratch = step.Scratch.Path };
    }

    public StepResult SendFinal()
    {
        var volumes = step.Volumes;
        var digest = ToolProcess.OnThread(() => _digest.Of(volumes));
        foreach (var volume in volumes)
        {
            ListChanged(volume);
            Send(volume, ChangedFiles, isLive: false);
            Send(volume, WholeTree, isLive: false);
        }

        return new() { Digest = digest.GetAwaiter().GetResult() };
    }

    public StepResult ReceiveFinal()
    {
        File.WriteAllBytes(ChangedList, []);
        foreach (var volume in step.Volumes)
        {
            Receive(volume, ChangedFiles, isLive: false);
            Receive(volume, WholeTree, isLive: false);
        }

        step.Flush();
        return new() { Digest = _digest.Of(step.Volumes) };
    }

    private static bool IsSuccess(int code, bool isLive) => code == 0 || (isLive && code is Partial or Vanished);

    /// <summary>The receiver asks its own rsync for the server's arguments, and takes none from the sender.</summary>
    private static string[] ServerArguments(string volume, string[] options)
    {
        var pipe = Pipe.Create();
        var rsync =
            ToolProcess.Start([.. Rsync, .. options, NoteArguments, $"{volume}/", "peer:."], new() { Extra = pipe.WriteDescriptor });
        using var reader = new StreamReader(pipe.OpenReader());
        var words = reader.ReadToEnd().Split('\0')[..^1];
        rsync.Wait();
        return words is [] ? throw new StepException(ResticOutput.CauseOf(rsync.Errors)) : words;
    }

    private static void Receive(string volume, string[] options, bool isLive)
    {
        var words = ServerArguments(volume, options);
        var rsync =
            Start(SenderTimeout, socket => ToolProcess.Start(words, new() { Input = socket, Output = socket, Directory = volume }));
        var code = rsync.Wait();
        if (IsSuccess(code, isLive)) return;

        // The sender has both sides' errors, so its failure should be the one that the scheduler hears first.
        Task.Delay(TimeSpan.FromSeconds(5)).GetAwaiter().GetResult();
        throw FailureOf(rsync, code);
    }

    /// <summary>Only the program keeps the connection, so the other side notices its end.</summary>
    private static ToolProcess Start(TimeSpan timeout, Func<int, ToolProcess> start)
    {
        using var socket = AgentDoor.OpenStream(timeout);
        var child = start((int)socket.Handle);
        Abandon(socket);
        return child;
    }

    /// <summary>Closes the descriptor without the shutdown with which .NET would end the connection for the program too.</summary>
    private static void Abandon(Socket socket)
    {
        var descriptor = (int)socket.Handle;
        socket.SafeHandle.SetHandleAsInvalid();
        Launcher.Native.close(descriptor);
    }

    private static StepException FailureOf(ToolProcess rsync, int code) =>
        new(rsync.Errors is [] ? $"rsync has exited with {code}" : ResticOutput.CauseOf(rsync.Errors));

    private void Send(string volume, string[] options, bool isLive)
    {
        string[] words = [.. Rsync, .. options, .. Relay, $"{volume}/", "peer:."];
        var rsync =
            Start(ReceiverTimeout, socket => ToolProcess.Start(words, new() { Extra = socket, OnOutput = step.Agent.ReportPercent }));
        var code = rsync.Wait();
        if (!IsSuccess(code, isLive)) throw FailureOf(rsync, code);
    }

    /// <summary>Without a live pass the receiver has nothing, so the pass over the whole tree sends all.</summary>
    private void ListChanged(string volume)
    {
        using var list = File.Create(ChangedList);
        if (step.Order.Scratch is null) return;

        foreach (var entry in TreeWalk.Of(volume).Where(entry => entry.IsFile && !_digest.Knows(entry)))
        {
            list.Write(entry.Path.ToCString());
        }
    }
}
