using System.Collections.Immutable;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Makes bundles and removes them, with the mounts that belong to them.</summary>
internal static class BundleStore
{
    private const int NotMounted = 22, Missing = 2;
    private const int TextBytesMax = 4 << 20;

    private static uint? OwnerOf(string root, string path) =>
        RootPath.Of(root, path, place => new FileInfo(place).LinkTarget, followsLast: true) is { } found
            ? FileTrees.FileStatusStore.Of(found)?.UserId
            : null;

    private static readonly ImmutableArray<string> Inits = ["docker-init", "tini-static", "catatonit"];

    /// <returns>The ID that the container's user has on this machine.</returns>
    /// <exception cref="ContainerizerException">It cannot be made; what there is of it is for <see cref="Remove"/>.</exception>
    public static uint Make(
        Bundle bundle, ContainerPlan plan, string root, OciImageConfig image, bool countsSwap, NamespaceMounts? mounts = null)
    {
        try
        {
            // Only root looks into what containers write.
            Directory.CreateDirectory(bundle.Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            var top = plan.Ids is { } ids ? MakeTeamRoot(bundle, ids) : Directory.CreateDirectory(bundle.Root).FullName;
            Directory.CreateDirectory(bundle.Upper);
            Directory.CreateDirectory(bundle.Work);
            File.CreateSymbolicLink(bundle.Image, mounts?.Image ?? root);
            GiveToTeam(plan, bundle.Upper);
            if (plan.CgroupParent is { } parent) File.CreateSymbolicLink(bundle.TeamCgroup, parent);
            if (plan is { Ids: not null, NetworkDirectory: { } joined })
                File.CreateSymbolicLink(bundle.TeamNetwork, Path.Combine(joined, Protocol.ContainerNetworks.NamespaceFile));

            // The container's cgroup denies an image's device nodes, but its user could open them from outside, through /proc/PID/root.
            Mount(bundle, plan.GainsNoPrivileges || plan.Ids is not null ? Launcher.Native.NoDevices : 0, isMapped: mounts is not null);
            if (plan is { Hostname: null, NetworkDirectory: { } network })
                plan = plan with { Hostname = File.ReadAllText(network + "/hostname").TrimEnd() };
            var (user, home) = AccountText.Find(plan.User ?? image.User, TextOf(root, "etc/passwd"), TextOf(root, "etc/group"));
            var outside = OutsideIdOf(user, plan.Ids);
            var readers = ReadersOf(root, plan.Ids);
            SandboxAccess.Admit(plan.Directory, outside, readers);
            VolumeOwnership.Give(plan, outside);
            if (outside == plan.Ids?.UserId)
            {
                VolumeOwnership.GiveAsInImage(plan, plan.Ids, path => OwnerOf(root, path));
                VolumeOwnership.AdmitReaders(plan, plan.Ids, readers);
            }

            var spec = OciSpecRules.Of(plan, new OciSurroundings
            {
                Image = image,
                Root = top,
                Sysfs = mounts?.Sysfs,
                User = user,
                Home = home,
                NewVolumes = NewVolumes(bundle, plan),
                NameFiles = [.. NameFiles(bundle, plan)],
                Init = plan.Init == true ? FindInit() : null,
                Self = plan.EntersDirectoryAsUser && ProgramFile.Find() is { RunsInImages: true } self ? self.Path : null,
                CountsSwap = countsSwap,
                HidesCgroups = File.Exists("/proc/self/ns/cgroup"),
                ThermalCounters = [.. ThermalCounters()],
            });
            if ((plan.StopSignal ?? image.StopSignal) is { Length: > 0 } signal)
                File.WriteAllText(bundle.StopSignal, $"{StopSignal.Parse(signal)}");
            // The spec lists the variables, so it stays off the disk if they may be secrets.
            if (SecretsDirectory.PathOf("config.json") is { } inMemory) File.CreateSymbolicLink(bundle.Spec, inMemory);
            File.WriteAllBytes(bundle.Spec, OciSpecText.Of(spec));
            return outside;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ContainerizerException($"{bundle.Folder}: {e.Message}", e);
        }
    }

    /// <summary>Whatever of it is there.</summary>
    /// <exception cref="ContainerizerException">Something stays.</exception>
    public static void Remove(Bundle bundle)
    {
        if (!Directory.Exists(bundle.Folder)) return;
        var isOfTeam = new FileInfo(bundle.Root).LinkTarget is not null;
        if (!MountCalls.TryDetach(bundle.Root, followsLink: isOfTeam) && Marshal.GetLastPInvokeError() is not (NotMounted or Missing))
            throw new ContainerizerException($"{bundle.Root} cannot be unmounted: {Marshal.GetLastPInvokeErrorMessage()}");
        try
        {
            if (isOfTeam)
            {
                _ = Launcher.Native.rmdir(bundle.TeamRoot);
                _ = Launcher.Native.rmdir(Path.GetDirectoryName(bundle.TeamRoot)!);
            }

            TreeEraser.Delete(bundle.Folder);
        }
        catch (IOException e) when (e is DirectoryNotFoundException or FileNotFoundException or { HResult: Missing })
        {
            // Somebody else was at it.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ContainerizerException($"{bundle.Folder} cannot be removed: {e.Message}", e);
        }
    }

    public static int? ExitOf(Bundle bundle) =>
        File.Exists(bundle.Exit) && int.TryParse(File.ReadAllText(bundle.Exit), NumberStyles.Integer, CultureInfo.InvariantCulture, out var status) ? status : null;

    /// <summary>There whole, or not at all.</summary>
    public static void WriteExit(Bundle bundle, int status) =>
        AtomicFile.Write(bundle.Exit, Encoding.ASCII.GetBytes(status.ToString(CultureInfo.InvariantCulture)));

    /// <summary>Why this machine has no such mounts; null if it has.</summary>
    public static string? ProbeMount(string folder)
    {
        var bundle = new Bundle(folder);
        try
        {
            foreach (var part in new[] { bundle.Root, bundle.Upper, bundle.Work, bundle.Image }) Directory.CreateDirectory(part);
            Mount(bundle, 0, isMapped: false);
            return null;
        }
        catch (Exception e) when (e is ContainerizerException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
        finally
        {
            Remove(bundle);
        }
    }

    /// <summary>An entry point that starts as root may change to any of the image's users, who needs the sandbox too.</summary>
    private static uint[] ReadersOf(string root, Linux.TeamIds? ids)
    {
        const int MaxReaders = 100;
        if (ids is null) return [];

        var numbers = TextOf(root, "etc/passwd").Split('\n').Select(line => line.Split(':').ElementAtOrDefault(2));
        var outside = numbers.Select(text => uint.TryParse(text, out var id) && id > 0 ? ids.OutsideUser(id) : null);
        return [.. outside.OfType<uint>().TakeLast(MaxReaders)];
    }

    private static uint OutsideIdOf(OciUser user, Linux.TeamIds? ids)
    {
        if (ids is null) return user.Uid;

        return ids.OutsideUser(user.Uid) is { } outside && ids.OutsideGroup(user.Gid) is not null
            ? outside
            : throw new ContainerizerException($"user {user.Uid}:{user.Gid}: a team has the IDs up to 65534; give another with 'user'");
    }

    /// <summary>The link comes first, so that a removal after a crash finds the rest.</summary>
    private static string MakeTeamRoot(Bundle bundle, Linux.TeamIds ids)
    {
        File.CreateSymbolicLink(bundle.Root, bundle.TeamRoot);
        var own = Path.GetDirectoryName(bundle.TeamRoot)!;
        Hosting.PrivateDirectory.CreatePassable(own);
        AccessControlList.Admit(own, ids.UserId, AccessControlList.Search);
        Directory.CreateDirectory(bundle.TeamRoot);

        // A runtime takes no path with a link in it.
        using var root = PathHandle.OpenDirectory(bundle.TeamRoot);
        var user = new FileCredentials(ids.UserId, ids.GroupId, []);
        var reached = root.RealPath;
        while (user.Run(() => FileStatusStore.Of(reached)) is null) reached = Path.GetDirectoryName(reached)!;
        return reached == root.RealPath
            ? reached
            : throw new ContainerizerException($"the team's user cannot pass {reached}; run 'chmod o+x {reached}' on the agent's machine");
    }

    private static void GiveToTeam(ContainerPlan plan, string path)
    {
        if (plan.Ids is { } ids)
            Launcher.Descriptors.Checked(Launcher.Native.chown(path, ids.UserId, ids.GroupId), $"cannot give {path} away");
    }

    private static string FindInit() => Inits.Select(RuntimeClient.Find).FirstOrDefault(path => path is not null)
        ?? throw new ContainerizerException($"container option '--init' needs one of {string.Join(", ", Inits)} in PATH: install tini");

    private static IEnumerable<string> NameFiles(Bundle bundle, ContainerPlan plan)
    {
        yield return Write("hosts", NameResolution.Hosts(plan, OfMachine("hosts") ?? "127.0.0.1\tlocalhost"));
        yield return Write("resolv.conf", NameResolution.Resolver(plan.Docker, OfMachine("resolv.conf") ?? ""));
        yield return Write("hostname", OciSpecRules.HostnameOf(plan) + "\n");

        string? OfMachine(string name) =>
            plan.Network != "none" && $"{plan.NetworkDirectory ?? "/etc"}/{name}" is var path && File.Exists(path)
                ? File.ReadAllText(path)
                : null;

        string Write(string name, string text)
        {
            var path = Path.Combine(bundle.Folder, name);
            File.WriteAllText(path, text);
            GiveToTeam(plan, path);
            return path;
        }
    }

    private static void Mount(Bundle bundle, nuint flags, bool isMapped)
    {
        var options = $"lowerdir={bundle.Image},upperdir={bundle.Upper},workdir={bundle.Work}";
        if (!MountCalls.TryMount("overlay", bundle.Root, flags, "overlay", options))
            throw new ContainerizerException($"{bundle.Root}: an overlay cannot be mounted: {Marshal.GetLastPInvokeErrorMessage()}"
                + (isMapped ? $"; it has a team's owners, and {NamespaceMounts.Needs}" : ""));
    }

    private static ImmutableArray<string> NewVolumes(Bundle bundle, ContainerPlan plan)
    {
        ImmutableArray<string> volumes = [.. Enumerable.Range(0, plan.Volumes.Count(volume => volume.Source is null)).Select(bundle.Volume)];
        foreach (var volume in volumes) GiveToTeam(plan, Directory.CreateDirectory(volume).FullName);
        return volumes;
    }

    /// <summary>A small file of an image, or nothing. A device or a pipe has no length, and must not be opened on the host.</summary>
    public static string TextOf(string root, string name) =>
        RootPath.Of(root, name, path => new FileInfo(path).LinkTarget, followsLast: true) is { } path
        && new FileInfo(path) is { Exists: true, LinkTarget: null, Length: > 0 and <= TextBytesMax }
            ? ReadWithoutLinks(root, Path.GetRelativePath(root, path))
            : "";

    /// <summary>The root filesystem may be a user's, who can put a link into a path after it was checked.</summary>
    private static string ReadWithoutLinks(string root, string path)
    {
        var names = path.Split('/').Select(RawName.Of).ToList();
        var directory = DirectoryHandle.Open(root);
        foreach (var name in names.SkipLast(1))
        {
            using var above = directory;
            directory = above.OpenDirectory(name) ?? throw new IOException($"{path} in the image has changed");
        }

        using var parent = directory;
        using var file = new FileStream(parent.OpenFile(names[^1]), FileAccess.Read);
        var bytes = new byte[file.CanSeek ? Math.Min(file.Length, TextBytesMax) : 0];
        file.ReadExactly(bytes);
        return Encoding.UTF8.GetString(bytes);
    }

    private static IEnumerable<string> ThermalCounters() =>
        Directory.EnumerateDirectories("/sys/devices/system/cpu", "cpu*").Select(cpu => cpu + "/thermal_throttle").Where(Directory.Exists);
}
