namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Says which teams a filling disk costs: first the one that takes most without having asked, and then each that goes on to take what is
/// left. Any other team that only holds what it had before loses nothing. Not safe for several threads.
/// </summary>
internal sealed class DiskJudge
{
    private Dictionary<string, long> _before = [];
    private (bool, long)? _basis;

    /// <summary>Returns a verdict for each team that is to blame, the largest first.</summary>
    public List<DiskBlame> Judge(IEnumerable<DiskExcess> excesses, DiskState disk)
    {
        var teams = excesses.GroupBy(one => one.Team).OrderByDescending(DiskBlame.Unasked).ToList();
        NoteSizes(teams.ToDictionary(team => team.Key, DiskBlame.Unasked), disk);

        List<DiskBlame> verdicts = [];
        var free = disk.Free;
        foreach (var team in teams)
        {
            var total = DiskBlame.Unasked(team);
            var isLargest = verdicts is [];
            var floor = disk.Headroom / (isLargest ? 10 : 100);
            var grown = total - _before.GetValueOrDefault(team.Key);
            var takesTheRest = free < disk.Headroom / 2 && grown > Math.Max(free, floor);

            // A team with less than half the headroom has not filled the disk.
            if (takesTheRest || (isLargest && total >= disk.Headroom / 2)) verdicts.Add(DiskBlame.Of(team, ref free, disk.Headroom, floor));
            else if (isLargest) verdicts.Add(new(team.Key, [], IsStopped: false, Killed: null, total));
        }

        return verdicts;
    }

    /// <summary>Keeps each team's lowest size since the disk last had its headroom.</summary>
    private void NoteSizes(Dictionary<string, long> sizes, DiskState disk)
    {
        // Volumes and inodes count only on a filling disk, which must not look like growth.
        var basis = (disk.IsGettingFull, disk.BytesPerFile);
        var startsAnew = basis != _basis || disk.Free >= disk.Headroom;
        _before = startsAnew ? sizes : sizes.ToDictionary(one => one.Key, one => Math.Min(one.Value, _before.GetValueOrDefault(one.Key)));
        _basis = basis;
    }
}
