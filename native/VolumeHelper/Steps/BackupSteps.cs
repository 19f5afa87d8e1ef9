using System.Text.Json;
using MesosOrleans.FileTrees;
using MesosOrleans.VolumeSteps;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.VolumeHelpers;

/// <summary>
/// Makes a snapshot. If the copy stops for it, a draft first sends the data of the running copy, and is the parent of the real snapshot.
/// The stop then lasts only for what has changed since.
/// </summary>
internal sealed class BackupSteps(StepContext step)
{
    private const ulong MinFreeBytes = 256 << 10;

    private static readonly TimeSpan GatePollInterval = TimeSpan.FromMilliseconds(5);

    private readonly ResticClient _restic = new(step);
    private readonly StepOrder _order = step.Order;
    private string? _saved;
    private string? _unread;

    private string ExtrasFile => step.Scratch.PathOf("volume-extras.json");

    /// <summary>Opens and locks the repository, and lists the copy's snapshots.</summary>
    public StepResult Prepare()
    {
        var list = new SnapshotList(step, _restic);
        var listing = _restic.PastLocks(() => list.Ask());

        // restic refuses to initialise a repository that exists, and then the first error is the one to report.
        var creation = !listing.IsSuccess && _order.MayCreateRepository ? _restic.Ask(["init"]) : null;
        var isNew = creation?.IsSuccess == true;
        if (creation is { IsSuccess: false }) listing = _restic.PastLocks(() => list.Ask());
        if (creation is { IsSuccess: false } && listing.Errors.Any(ResticOutput.IsMissingRepository)) creation.OrThrow();

        var snapshots = list.Describe(isNew ? [] : listing.Read<ResticSnapshot[]>());
        if (_order.ReadsBack) new RepositoryRepair(step, _restic).DropLostData();

        var parent = Array.Exists(snapshots, one => one.Id == _order.Parent) ? _order.Parent : null;
        var draft = _order.SendsDraft ? SendDraft(parent) : null;
        return new() { Scratch = step.Scratch.Path, Snapshots = snapshots, DraftId = draft };
    }

    public StepResult Save()
    {
        var volumes = step.Volumes.Zip(_order.Paths, VolumeSurvey.Measure).ToArray();
        var tags = SnapshotTags.OfBackup(_order.Label!, step.ClusterId, step.Volumes, volumes, ExtrasFile);
        if (StepContext.IsInTeamNamespace) tags = tags.Append(SnapshotTags.TeamOwners);

        // Without the draft's time, nothing tells which of its files were still being written.
        var parent = _order.SendsDraft && step.Scratch.Began is null ? null : _order.Parent;
        string[] arguments = [.. ArgumentsOf(parent, tags), ExtrasFile];
        File.WriteAllText(ExtrasFile, "[]");
        var outcome = _restic.PastLocks(() => SaveOnceLocked(arguments));
        if (_saved is null || _unread is not null || outcome.Code is not (0 or ResticOutput.Incomplete))
        {
            throw new StepException(_unread is null ? outcome.Cause : ResticOutput.HideLogin(_unread));
        }

        var snapshot = new Snapshot(_saved, TimeProvider.System.GetUtcNow()) { Label = _order.Label!, Volumes = volumes };
        return new() { Scratch = step.Scratch.Path, Snapshots = [snapshot], RepositoryId = _restic.RepositoryId };
    }

    private string SendDraft(string? parent)
    {
        // After the flush, a write through a memory mapping changes the file's time again.
        step.Scratch.NoteBeginning();
        step.Flush();
        var arguments = ArgumentsOf(parent, SnapshotTags.OfDraft(_order.Label!, step.ClusterId));
        var outcome = _restic.PastLocks(() => _restic.Run(arguments, new() { OnOutput = TakeOutput }));
        return _saved ?? throw new StepException(outcome.Cause);
    }

    private string[] ArgumentsOf(string? parent, IEnumerable<string> tags) =>
    [
        "backup", "--host", _order.Name, parent is null ? "--force" : $"--parent={parent}", .. tags.Select(tag => $"--tag={tag}"),
        .. step.Volumes.Select(volume => $"--exclude={ResticRules.PatternOf(volume)}/{TreeWalk.LostAndFound}"), .. step.Volumes,
    ];

    /// <summary>
    /// restic reads its exclusions once it has the lock. They come from a pipe, so restic waits there until the copy has stopped.
    /// </summary>
    private ResticOutcome SaveOnceLocked(string[] arguments)
    {
        var gate = CreateGate();
        var options = new ChildOptions { OnOutput = TakeOutput, IsHopeless = NoteUnread };
        var restic = _restic.Start([.. arguments, $"--exclude-file={gate}"], options);
        try
        {
            using var opened = AwaitReader(gate, restic);
            if (opened is not null) Settle();
        }
        catch
        {
            restic.End();
            throw;
        }

        return ResticClient.Finish(restic, []);
    }

    private string CreateGate()
    {
        var name = new RawName("gate");
        using var scratch = DirectoryHandle.Open(step.Scratch.Path);
        scratch.TryUnlink(name);
        scratch.CreatePipe(name);
        return step.Scratch.PathOf(name.Bytes);
    }

    /// <summary>Returns null if restic has ended instead.</summary>
    private static SafeFileHandle? AwaitReader(string gate, ToolProcess restic)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (!restic.EndsWithin(GatePollInterval))
        {
            var opened = FileNative.OpenAtOnce(gate, FileNative.WriteOnly | FileNative.CloseOnExec, 0);
            if (!opened.IsInvalid) return opened;
            if (TimeProvider.System.GetElapsedTime(began) > ResticClient.AnswerTimeout) throw ResticClient.Silence(restic);
        }

        return null;
    }

    /// <summary>Does what must lie between the lock and the reading of the files.</summary>
    private void Settle()
    {
        if (_order.StopsCopy) StopCopy();

        var began = _order.SendsDraft ? step.Scratch.Began : null;
        List<VolumeExtras> all = [];
        foreach (var volume in step.Volumes)
        {
            all.Add(new());
            foreach (var entry in TreeWalk.Of(volume))
            {
                all[^1].Note(entry);
                if (entry.IsFile && began is { } since && entry.MayHaveChangedSince(since)) Touch(entry);
            }
        }

        File.WriteAllBytes(ExtrasFile, JsonSerializer.SerializeToUtf8Bytes([.. all], ExtrasJson.Default.VolumeExtrasArray));
    }

    /// <summary>The agent has freed room for this step. If that is gone already, the room for the copy's restart would go too.</summary>
    private static void StopCopy()
    {
        if (FileSystemStatus.Of(".") is { Blocks: > 0, AvailableBytes: < MinFreeBytes })
            throw new StepException("something keeps filling the disk, so the copy was not stopped: it might not start again");

        AgentDoor.AwaitStop();
    }

    /// <summary>
    /// Only the first write to a mapped page changes a file's times, so the draft can have old content under the present times. A new ctime
    /// makes restic read the file again.
    /// </summary>
    private static void Touch(TreeEntry entry)
    {
        const int NotPermitted = 1;
        try
        {
            entry.Parent.SetMode(entry.Name, entry.Status.Mode);
        }
        catch (IOException e) when (e.HResult == NotPermitted)
        {
            // The file is not the service's, so somebody else has put it there.
        }
    }

    private void TakeOutput(string line)
    {
        _saved = ResticOutput.SavedId(line) ?? _saved;
        step.Agent.ReportPercent(line);
    }

    /// <summary>An interrupted restic saves no snapshot, so none that lacks a file is left behind.</summary>
    private bool NoteUnread(string line)
    {
        if (ResticOutput.IsUnreadFile(line)) _unread ??= line;

        return _unread is not null;
    }
}
