using MesosOrleans.AgentHost.Recovery;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Checkpoints;

/// <summary>
/// Keeps what the next process of this agent needs. Changes come in groups; a group is in its files when <see cref="Write"/> returns, and a run that ends in the group that it began in is never written. One group at a time.
/// What a full disk has no room for stays in memory, and is written with the next group.
/// </summary>
internal sealed class CheckpointStore(CheckpointLayout layout, string bootId)
{
    private readonly List<string> _directories = [];
    private readonly List<(string Path, byte[] Content)> _files = [];
    private readonly TaskJournalStore _journals = new();
    private readonly List<(string Path, string Target)> _links = [];
    private readonly Lock _gate = new();
    private SlaveInfo? _kept;
    private SlaveId? _forgotten;
    private (SlaveId Slave, RunKey Run, string Path) _lastJournal;

    public CheckpointLayout Layout => layout;

    /// <summary>The directory belongs to no slave any more: the next start is a new one's.</summary>
    /// <param name="slave">What comes late of this one is not kept; null if nothing comes.</param>
    public void ForgetSlave(SlaveId? slave)
    {
        lock (_gate)
        {
            _forgotten = slave;
            if (Directory.Exists(layout.Slaves))
            {
                File.Delete(layout.LatestSlave);
            }
        }
    }

    /// <summary>Deletes what is left of a slave, when nothing of it runs any more.</summary>
    public void RemoveSlaves(SlaveId? except)
    {
        var kept = except is { } id ? SandboxPath.NameOf(id.Value) : null;
        foreach (var directory in Directory.Exists(layout.Slaves) ? Directory.GetDirectories(layout.Slaves) : [])
        {
            if (Path.GetFileName(directory) is var name && name != kept && name != CheckpointLayout.LatestName)
            {
                CheckpointFileStore.Remove(directory);
            }
        }
    }

    /// <summary>Deletes everything of a slave but its info.</summary>
    public void RemoveFrameworks(SlaveId slave) => CheckpointFileStore.Remove(Path.Combine(layout.Slave(slave), "frameworks"));

    /// <summary>Deletes a run of which nothing runs any more, and its executor and framework if it was all that is left of them.</summary>
    /// <param name="directory">Full path of the run.</param>
    public void RemoveRun(string directory)
    {
        lock (_gate)
        {
            _journals.Forget(directory + "/");
            CheckpointFileStore.Remove(directory);
            var runs = Path.GetDirectoryName(directory)!;
            var executor = Path.GetDirectoryName(runs)!;
            var executors = Path.GetDirectoryName(executor)!;
            if (Directory.Exists(runs) && !Directory.EnumerateDirectories(runs).Any(run => Path.GetFileName(run) != CheckpointLayout.LatestName))
            {
                CheckpointFileStore.Remove(executor);
            }

            if (Directory.Exists(executors) && !Directory.EnumerateDirectories(executors).Any())
            {
                CheckpointFileStore.Remove(Path.GetDirectoryName(executors)!);
            }
        }
    }

    /// <summary>Gives a run of a former version its journal; that version cannot take it back afterwards. The directories go last, so who is stopped does it again.</summary>
    public static void Convert(FormerRun run)
    {
        CheckpointFileStore.Replace(Path.Combine(run.Directory, CheckpointLayout.JournalName), run.Journal);
        CheckpointFileStore.Replace(run.ExecutorPath, run.Executor);
        CheckpointFileStore.Remove(Path.Combine(run.Directory, CheckpointLayout.FormerTasksName));
    }

    /// <summary>Where the launcher of a run keeps what a restarted agent needs; there once the run is written.</summary>
    public string RunDirectory(SlaveId slave, RunKey run) => layout.Run(slave, run);

    /// <summary>Writes a group.</summary>
    /// <param name="info">The slave, with its ID: this directory belongs to it from now on.</param>
    /// <param name="changes">In order; perhaps none.</param>
    /// <returns>False if the disk is full and some changes wait for the next call.</returns>
    public bool Write(SlaveInfo info, List<CheckpointChange> changes)
    {
        lock (_gate)
        {
            return (_forgotten is not null && info.Id == _forgotten) || WriteAll(info, changes);
        }
    }

    private bool WriteAll(SlaveInfo info, List<CheckpointChange> changes)
    {
        var slave = info.Id!.Value;
        foreach (var change in changes)
        {
            Sort(slave, change);
        }

        var hasFiles = DiskSpace.TryWrite(() => WriteFiles(info));
        return _journals.Write(mayCreate: hasFiles) && hasFiles && DiskSpace.TryWrite(WriteLinks);
    }

    private void WriteFiles(SlaveInfo info)
    {
        if (_kept != info)
        {
            KeepSlave(info);
        }

        _directories.ForEach(directory => Directory.CreateDirectory(directory));
        _directories.Clear();
        _files.ForEach(file => CheckpointFileStore.Replace(file.Path, file.Content));
        _files.Clear();
    }

    private void WriteLinks()
    {
        _links.ForEach(link => AtomicFile.Link(link.Path, link.Target));
        _links.Clear();
    }

    /// <summary>The slave that this directory belongs to from now on.</summary>
    private void KeepSlave(SlaveInfo info)
    {
        var id = info.Id!.Value;
        CheckpointFileStore.Replace(layout.SlaveInfo(id), CheckpointCodecStore.Frame(CheckpointKind.Slave, info), flushes: true);
        CheckpointFileStore.Replace(layout.BootId, System.Text.Encoding.ASCII.GetBytes(bootId), flushes: true);
        AtomicFile.Link(layout.LatestSlave, SandboxPath.NameOf(id.Value));
        _kept = info;
    }

    private void Sort(SlaveId slave, CheckpointChange change)
    {
        switch (change)
        {
            case CheckpointChange.Framework framework:
                _files.Add((layout.FrameworkInfo(slave, framework.Info.Id!.Value), CheckpointCodecStore.Frame(CheckpointKind.Framework, framework.Info)));
                break;
            case CheckpointChange.Executor executor:
                _directories.Add(layout.Run(slave, executor.Run));
                var kind = executor.IsCommand ? CheckpointKind.CommandExecutor : CheckpointKind.Executor;
                _files.Add((layout.ExecutorInfo(slave, executor.Run), CheckpointCodecStore.Frame(kind, executor.Info)));
                _links.Add((Path.Combine(layout.Runs(slave, executor.Run), CheckpointLayout.LatestName), executor.Run.Container.Value));
                break;
            case CheckpointChange.Task task:
                _journals.Add(Journal(slave, task.Run), task.Info.TaskId, CheckpointCodecStore.Frame(CheckpointKind.Task, task.Info));
                break;
            case CheckpointChange.Update update:
                _journals.Add(Journal(slave, update.Run), update.Status.Status.TaskId, CheckpointCodecStore.Frame(CheckpointKind.Update, update.Status));
                break;
            case CheckpointChange.Acknowledged acknowledged:
                _journals.Add(Journal(slave, acknowledged.Run), acknowledged.TaskId, CheckpointCodecStore.Frame(acknowledged.Uuid));
                break;
            case CheckpointChange.TaskDone done:
                _journals.Add(Journal(slave, done.Run), done.TaskId, []);
                break;
            case CheckpointChange.ExecutorDone done:
                Remove(layout.Executor(slave, done.Run.Framework, done.Run.Executor));
                break;
            case CheckpointChange.FrameworkEnding ending:
                // Every release ends the runs of a framework without this file, and deleting it works on a full disk.
                RemoveFile(layout.FrameworkInfo(slave, ending.FrameworkId));
                break;
            case CheckpointChange.FrameworkDone done:
                Remove(layout.Framework(slave, done.FrameworkId));
                break;
        }
    }

    /// <summary>Changes mostly come in rows of one run.</summary>
    private string Journal(SlaveId slave, RunKey run)
    {
        if (_lastJournal.Slave != slave || _lastJournal.Run != run)
        {
            _lastJournal = (slave, run, Path.Combine(layout.Run(slave, run), CheckpointLayout.JournalName));
        }

        return _lastJournal.Path;
    }

    private void RemoveFile(string path)
    {
        _files.RemoveAll(file => file.Path == path);
        if (File.Exists(path))
        {
            File.Delete(path);
        }
    }

    /// <summary>At once, before what comes later in the group; what came earlier in it need not be written.</summary>
    private void Remove(string directory)
    {
        var below = directory + "/";
        _directories.RemoveAll(path => path.StartsWith(below, StringComparison.Ordinal));
        _files.RemoveAll(file => file.Path.StartsWith(below, StringComparison.Ordinal));
        _links.RemoveAll(link => link.Path.StartsWith(below, StringComparison.Ordinal));
        _journals.Forget(below);
        CheckpointFileStore.Remove(directory);
    }
}
