using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// Writes the files of one task into its new sandbox, which its user cannot enter yet. A file with a full path is kept below
/// <c>.files</c>, and mounted from there.
/// </summary>
internal sealed class TaskFiles(string sandbox, UserAccount? user)
{
    private const string Mirror = ".files";

    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;
    private const UnixFileMode Executable = Readable | UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    public List<Volume> Mounts { get; } = [];

    /// <summary>The files that must stay off the disk, and which the caller has to place.</summary>
    public List<SecretFile> Secrets { get; } = [];

    public void Write(IReadOnlyList<TaskFile> files, TaskTemplates templates)
    {
        var directories = files.Where(file => file.Kind == TaskFileKind.Directory).Select(file => file.Path + "/").ToList();
        foreach (var file in files)
        {
            var isInDirectory = directories.Exists(directory => file.Path.StartsWith(directory, StringComparison.Ordinal));
            var isMounted = Path.IsPathRooted(file.Path);
            if (file.Kind == TaskFileKind.Template && templates.HoldsSecret(file.Content))
            {
                Secrets.Add(new(file.Path, BytesOf(file, templates), file.IsExecutable));

                // A read-only directory must have the mount point already.
                if (isMounted && isInDirectory) Create(file, []);
                continue;
            }

            Create(file, BytesOf(file, templates));
            if (isMounted && !isInDirectory)
            {
                Mounts.Add(new() { ContainerPath = file.Path, HostPath = Mirror + file.Path, Mode = VolumeMode.Ro });
            }
        }
    }

    /// <summary>Makes a place for each mount that lies in one of the read-only directories.</summary>
    public void CreateMountPoints(IEnumerable<Volume> others)
    {
        foreach (var other in others)
        {
            var isInside = Mounts.Exists(mount => other.ContainerPath.StartsWith(mount.ContainerPath + "/", StringComparison.Ordinal));
            var isPlain = TaskSecrets.ValidatePath(other.ContainerPath, hasImage: true) is null;
            if (isInside && isPlain && !Path.Exists(PlaceOf(other.ContainerPath)))
            {
                var isFile = other.Source?.File is not null;
                Create(new(other.ContainerPath, isFile ? TaskFileKind.Text : TaskFileKind.Directory, "", IsExecutable: false), []);
            }
        }
    }

    private static byte[] BytesOf(TaskFile file, TaskTemplates templates) => file.Kind switch
    {
        TaskFileKind.Base64 => Convert.FromBase64String(file.Content),
        TaskFileKind.Template => Encoding.UTF8.GetBytes(templates.Fill(file.Path, file.Content)),
        _ => Encoding.UTF8.GetBytes(file.Content),
    };

    private string PlaceOf(string path) => Path.Combine(sandbox, Path.IsPathRooted(path) ? Mirror + path : path);

    private void Create(TaskFile file, byte[] content)
    {
        if (TaskSecrets.ValidatePath(file.Path, hasImage: true) is { } problem)
        {
            throw new ContainerizerException($"the file '{file.Path}' {problem}");
        }

        var place = PlaceOf(file.Path);
        if (file.Kind == TaskFileKind.Directory)
        {
            CreateDirectory(place);
            return;
        }

        CreateDirectory(Path.GetDirectoryName(place)!);
        File.WriteAllBytes(place, content);
        Finish(place, file.IsExecutable ? Executable : Readable);
    }

    private void CreateDirectory(string path)
    {
        if (Directory.Exists(path)) return;

        CreateDirectory(Path.GetDirectoryName(path)!);
        Directory.CreateDirectory(path);
        Finish(path, Executable);
    }

    private void Finish(string path, UnixFileMode mode)
    {
        File.SetUnixFileMode(path, mode);
        if (user is not null) UserAccountClient.Give(path, user);
    }
}
