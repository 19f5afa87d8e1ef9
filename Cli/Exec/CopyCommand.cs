using System.Globalization;
using System.Text;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Exec;

/// <summary><c>mesos cp</c> copies through an exec session, so it sees what the task sees and needs the same rights.</summary>
internal static class CopyCommand
{
    public static readonly FlagSet Set = new(
        "mesos cp", "Copies a file or directory to or from a running task, as 'cp -r' does. One of the two is TASK:PATH.",
        [ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, PodTasks.Container], "SOURCE TARGET");

    private const UnixFileMode PlainFile = (UnixFileMode)0b110_110_110;

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        if (values.Positional is not [{ Length: > 0 } source, { Length: > 0 } destination] || IsRemote(source) == IsRemote(destination))
        {
            throw new FlagException(
                "expected one TASK:PATH and one local path, as in 'mesos cp web#0:app.log .'; a local path with a colon needs ./");
        }

        var isDownload = IsRemote(source);
        if (!isDownload && !Path.Exists(source)) throw new CliException($"there is no file or directory '{source}'", ExitCodes.BadUsage);

        var remote = (isDownload ? source : destination).Split(':', 2);
        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var passes = new SlavePasses(master);
        var target = await ExecTarget.Find(master, values, remote[0], interrupt.Token);
        if (PodTasks.IsInPod(target.Sandbox.Found) && !values.IsGiven(PodTasks.Container) && remote[1].Split(':', 2) is [var name, var rest]
            && !name.Contains('/', StringComparison.Ordinal))
        {
            target = await ExecTarget.Find(master, values, $"{remote[0]}:{name}", interrupt.Token);
            remote[1] = rest;
        }

        using var http = await target.OpenClient(master, passes, interrupt.Token);

        // Programs would take a leading dash for an option.
        var path = remote[1].StartsWith('/') ? remote[1] : "./" + remote[1];
        try
        {
            await (isDownload ? Download(Script, path, destination, interrupt.Token) : Upload(Script, source, path, interrupt.Token));
            return ExitCodes.Ok;
        }
        catch (HttpRequestException e)
        {
            throw target.Lost(e);
        }
        catch (Exception e) when (e is InvalidDataException or NotSupportedException or FormatException or OverflowException)
        {
            throw new CliException($"the archive of {source} cannot be used: {e.Message}");
        }

        RemoteScript Script(string script, string[] arguments) => new(target, target.NewSession(master, http), script, arguments);
    }

    private static bool IsRemote(string word) => word.IndexOf(':', StringComparison.Ordinal) > 0 && word[0] is not ('.' or '/');

    /// <summary>The name that a source gets within a directory. With <c>DIR/.</c>, only the content is copied.</summary>
    private static string NameOf(string path) => Path.GetFileName(path.TrimEnd('/')) is not ("" or "..") and var name ? name : ".";

    private static async Task Download(Func<string, string[], RemoteScript> script, string source, string local, CancellationToken cancel)
    {
        var target = Directory.Exists(local) ? Path.Join(local, NameOf(source)) : local;
        var part = CopiedTree.PartOf(target);
        try
        {
            await script(CopyScripts.Read, [source]).Read(Receive, cancel);
            if (File.Exists(part)) await Deliver(part, target, cancel);
        }
        finally
        {
            if (File.Exists(part)) File.Delete(part);
        }

        async Task Receive(Stream content)
        {
            var head = new byte[CopyScripts.Directory.Length];
            await content.ReadExactlyAsync(head, cancel);
            var kind = Encoding.ASCII.GetString(head);
            if (kind == CopyScripts.Directory)
            {
                await CopiedTree.Unpack(content, target, cancel);
                return;
            }

            var directory = Path.GetDirectoryName(Path.GetFullPath(target));
            if (!Directory.Exists(directory)) throw new CliException($"there is no directory '{directory}'", ExitCodes.BadUsage);

            // A target that exists keeps its own mode, and its directory may be closed, as /dev is.
            var exists = File.Exists(target);
            if (exists) part = CopiedTree.PartOf(Path.GetTempPath());

            var mode = exists ? UnixFileMode.UserRead : (UnixFileMode)Convert.ToInt32(kind, 8);
            await CopiedTree.Save(content, part, mode, cancel);
        }
    }

    /// <summary>An existing target may be a link or a device, so it is written to and not replaced.</summary>
    private static async Task Deliver(string part, string target, CancellationToken cancel)
    {
        if (!File.Exists(target))
        {
            File.Move(part, target);
            return;
        }

        await using var whole = File.OpenRead(part);
        await using var existing = new FileStream(target, FileMode.Create, FileAccess.Write, FileShare.ReadWrite);
        await whole.CopyToAsync(existing, cancel);
    }

    private static async Task Upload(Func<string, string[], RemoteScript> script, string source, string target, CancellationToken cancel)
    {
        if (Directory.Exists(source))
        {
            var content = Directory.EnumerateFileSystemEntries(source).Any() ? "filled" : "empty";
            await script(CopyScripts.WriteDirectory, [target, NameOf(source), content])
                .Write(archive => CopiedTree.Pack(source, archive, cancel), cancel);
            return;
        }

        await using var file = File.OpenRead(source);
        if (!file.CanSeek) throw new CliException($"'{source}' is not a regular file; pipe it into 'mesos exec -i'", ExitCodes.BadUsage);

        var mode = OperatingSystem.IsWindows() ? PlainFile : File.GetUnixFileMode(file.SafeFileHandle) & CopiedTree.Permissions;
        var size = file.Length.ToString(CultureInfo.InvariantCulture);
        await script(CopyScripts.WriteFile, [target, NameOf(source), size, Convert.ToString((int)mode, 8)])
            .Write(input => file.CopyToAsync(input, cancel), cancel);
    }
}
