using System.Net.Sockets;
using MesosOrleans.FileTrees;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Exports and imports volumes through GNU tar.</summary>
internal sealed class ArchiveSteps(StepContext step)
{
    /// <summary>More than the zeros with which tar ends and pads an archive.</summary>
    private const int TrailerBytes = 2 * 10_240;

    /// <summary>tar's exit code if a file has changed while it was read.</summary>
    private const int FilesDiffer = 1;

    private const UnixFileMode OfOthers = UnixFileMode.OtherRead | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
    private const UnixFileMode AllModes = (UnixFileMode)0xFFF;

    private static readonly string[] Tar = ["tar", "--numeric-owner", "--sparse", "--acls", "--xattrs", "--xattrs-include=*", "--file=-"];
    private static readonly TimeSpan ClientTimeout = TimeSpan.FromMinutes(2);

    private readonly StepOrder _order = step.Order;

    /// <summary>tar ends its archive properly even after an error. So the end is held back, and a failed export is a cut archive.</summary>
    public StepResult Export()
    {
        string[] words = [.. Tar, "--create", "--format=posix", "--anchored", .. Members()];
        using var client = new NetworkStream(AgentDoor.OpenStream(ClientTimeout), ownsSocket: true);
        var pipe = Pipe.Create();
        var tar = ToolProcess.Start(words, new() { Output = pipe.WriteDescriptor });
        using var archive = pipe.OpenReader();
        var trailer = CopyAllButTrailer(archive, client);
        var code = tar.Wait();
        if (code == FilesDiffer)
        {
            throw new StepException("files have changed while they were read, so the archive may be inconsistent: export with --stop");
        }

        if (code != 0) throw FailureOf(tar);

        client.Write(trailer);
        return new();
    }

    public StepResult Import()
    {
        var staging = Staging.Create(step.Volumes[0]);
        Unpack(staging);
        if (TreeWalk.Of(staging).All(entry => entry.Status.Kind == FileKind.Directory))
        {
            throw new StepException("the archive has no files, so it would leave the copy with an empty volume");
        }

        if (step.Volumes is [var only]) Lift(staging, only);
        else LiftEach(staging);

        TreeEraser.Delete(staging);
        step.Flush();
        return new();
    }

    private static byte[] CopyAllButTrailer(Stream from, Stream to)
    {
        var buffer = new byte[TrailerBytes + (256 << 10)];
        var held = 0;
        while ((held += from.ReadAtLeast(buffer.AsSpan(held), buffer.Length - held, throwOnEndOfStream: false)) == buffer.Length)
        {
            to.Write(buffer, 0, held - TrailerBytes);
            buffer.AsSpan(held - TrailerBytes).CopyTo(buffer);
            held = TrailerBytes;
        }

        return buffer[..held];
    }

    private static StepException FailureOf(ToolProcess tar) => new(ResticOutput.CauseOf(tar.Errors));

    /// <summary>
    /// GNU tar refuses names with "..", takes the slash off absolute ones, and makes links that lead outside after all files.
    /// </summary>
    private static void Unpack(string directory)
    {
        using var client = AgentDoor.OpenStream(ClientTimeout);
        var last = "";
        HashSet<bool> harmless = [];
        var options = new ChildOptions
        {
            Input = (int)client.Handle,
            OnOutput = line => last = line,
            OnError = line => harmless.Add(IsAboutOwner(line)),
        };
        var tar =
            ToolProcess.Start([.. Tar, "--extract", "--preserve-permissions", "--verbose", "--block-number", "-C", directory], options);
        if (tar.Wait() != 0 && !harmless.SetEquals([true])) throw FailureOf(tar);

        // tar takes an archive that ends between two files for whole.
        if (!last.EndsWith(": ** Block of NULs **", StringComparison.Ordinal)) throw new StepException("the archive is cut off");

        using var rest = new NetworkStream(client);
        var buffer = new byte[TrailerBytes];
        for (int count; (count = rest.Read(buffer)) > 0;)
        {
            if (buffer.AsSpan(0, count).ContainsAnyExcept((byte)0)) throw new StepException("more data follows the end of the archive");
        }
    }

    /// <summary>A team's namespace lacks the large IDs of a directory service. Such a file stays the team's root's.</summary>
    private static bool IsAboutOwner(string error) => StepContext.IsInTeamNamespace
        && (error.Contains("Cannot change ownership", StringComparison.Ordinal)
            || error.EndsWith("previous errors", StringComparison.Ordinal));

    /// <summary>An archive of several volumes has a directory for each, which is named by its container path.</summary>
    private string[] Members()
    {
        if (step.Volumes is [var only]) return ["-C", $"{only}/{_order.Top}", $"--exclude=./{TreeWalk.LostAndFound}", "."];

        List<string> members = ["-C", step.Scratch.Path, "--no-wildcards"];
        foreach (var (volume, name) in step.Volumes.Zip(_order.Paths))
        {
            File.CreateSymbolicLink(step.Scratch.PathOf(name), volume);
            members.AddRange($"--exclude=./{name}/./{TreeWalk.LostAndFound}", $"./{name}/.");
        }

        return [.. members];
    }

    /// <summary>
    /// An export of a task without an image names the team's user by its number on the machine, and that user is root here. The next
    /// image gets a list of its own users.
    /// </summary>
    private static void AdaptToNamespace(string unpacked)
    {
        var outside = File.ReadAllText("/proc/self/uid_map").Split(' ', StringSplitOptions.RemoveEmptyEntries)[1];
        if ($"{FileStatusStore.Of(unpacked)?.UserId}" == outside) OwnerTransfer.Give(unpacked, user: 0, group: 0);

        AccessControlList.Withdraw(unpacked);
    }

    private void LiftEach(string staging)
    {
        foreach (var (volume, name) in step.Volumes.Zip(_order.Paths))
        {
            var part = $"{staging}/{name}";
            if (FileStatusStore.Of(part)?.Kind != FileKind.Directory)
                throw new StepException($"the archive has no directory '{name}' for that volume");

            Lift(part, volume);
            TreeEraser.Delete(part);
        }

        if (TreeWalk.Of(staging).Any())
        {
            throw new StepException($"the archive has other entries at its top than the volumes {string.Join(' ', _order.Paths)}");
        }
    }

    /// <summary>
    /// The usual mode of an archive's top would open the volume to other teams. Only root's archive names a group of its own.
    /// </summary>
    private void Lift(string unpacked, string volume)
    {
        if (StepContext.IsInTeamNamespace) AdaptToNamespace(unpacked);

        var closed = Environment.IsPrivilegedProcess && !StepContext.IsInTeamNamespace ? AllModes & ~OfOthers : UnixFileMode.None;
        if (_order.Top is { } top) Staging.Lift(unpacked, $"{volume}/{top}", AllModes);
        else Staging.Lift(unpacked, volume, closed);
    }
}
