using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Volumes;

/// <summary>Gives a volume's files to the user of its next task. The marks of former users go only when that is complete.</summary>
internal sealed class VolumeHandover(string workDirectory)
{
    private readonly RootUseMarks _usedByRoot = new(workDirectory);
    private readonly TeamUseMarks _usedByTeam = new(workDirectory);

    /// <summary>A null user is the agent's own.</summary>
    public void NoteUse(string volume, UserAccount? user)
    {
        if (user is null ? Environment.IsPrivilegedProcess : user.UserId == 0) _usedByRoot.Add(volume);
    }

    /// <param name="volume">Its directory.</param>
    /// <param name="user">Who gets it.</param>
    /// <param name="isOfGroup">The volume is shared, so the owners that the team's containers have chosen must stay.</param>
    /// <exception cref="IOException">The system refuses. A later call continues.</exception>
    public async Task Give(string volume, UserAccount user, bool isOfGroup)
    {
        var takesRoots = user.UserId != 0 && _usedByRoot.Contains(volume);
        var ownRange = user.KeepsOwners ? user.Team!.FirstId : (uint?)null;
        var formerRange = _usedByTeam.Find(volume);
        var keptRange = isOfGroup ? user.Team?.FirstId : ownRange;
        var takenRange = formerRange == keptRange ? null : formerRange;
        var takesOthers = takesRoots || takenRange is not null;
        if (takenRange is { } left) await Leave(volume, left, user.Team);
        if (takesOthers || !user.MayKeep(volume))
        {
            // A walk of a large volume takes minutes.
            if (takesOthers || OwnerTransfer.NeedsWalk(volume, user.UserId)) await Task.Run(Transfer);
            else Transfer();
        }

        if (takesRoots) _usedByRoot.Remove(volume);
        if (takenRange is not null) _usedByTeam.Remove(volume);
        if (user.KeepsOwners) await Enter(volume, user.Team!);

        void Transfer() => OwnerTransfer.Give(volume, user.UserId, user.GroupId, takesRoots, takenRange);
    }

    /// <summary>The volume is destroyed.</summary>
    public void Forget(string volume)
    {
        _usedByRoot.Remove(volume);
        _usedByTeam.Remove(volume);
    }

    /// <summary>The users of the namespace lose their access. The same team may return there, so its owners are noted.</summary>
    private static async Task Leave(string volume, uint range, Linux.TeamIds? next)
    {
        AccessControlList.Withdraw(volume);
        if (next?.FirstId == range) await Task.Run(() => OwnerNotes.Take(volume, next));
    }

    private async Task Enter(string volume, Linux.TeamIds team)
    {
        if (_usedByTeam.Find(volume) != team.FirstId) _usedByTeam.Set(volume, team.FirstId);
        if (OwnerNotes.AreIn(volume)) await Task.Run(() => OwnerNotes.Apply(volume, team));
    }
}
