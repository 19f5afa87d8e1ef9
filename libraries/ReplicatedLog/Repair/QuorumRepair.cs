using MesosOrleans.Storage;

namespace MesosOrleans.Log;

/// <summary>
/// Brings back a log in which too few replicas vote for an election, because the others moved or were restored. <see cref="Resume"/> does
/// so automatically unless there is evidence of a loss, and <see cref="Accept"/> does so for an operator regardless.
/// Neither clears a replica.
/// </summary>
internal sealed class QuorumRepair(IReadOnlyList<string> configured, Func<string, ILogReplica> open, QuorumRepairOptions options)
{
    // How many forgotten proposals a repair outbids even if this machine's clock is wrong.
    private const long ProposalMargin = 1_000;

    /// <summary>Returns whether it repaired the log. A log that needs no repair is only shown to the witness.</summary>
    /// <exception cref="NoQuorumException">The log needs a repair that cannot be made now, or that needs an operator.</exception>
    public async Task<bool> Resume(CancellationToken cancellation)
    {
        var survey = await Survey(cancellation);
        if (!survey.NeedsRepair)
            return false;

        await RequireNoLoss(survey, cancellation);
        await Task.Delay(options.ObjectionPeriod, options.Time, cancellation);
        survey = await Survey(cancellation);
        if (!survey.NeedsRepair)
            return false;

        await RequireNoLoss(survey, cancellation);
        await RunRound(survey, survey.Intact, cancellation);
        options.Resumed?.Invoke([.. survey.Intact.Where(name => survey.Shown[name]!.IsSuspended)]);
        return true;
    }

    /// <summary>See <see cref="LogDirectory.Accept"/>.</summary>
    public async Task Accept(bool skipUnreachable, CancellationToken cancellation)
    {
        var found = await Survey(cancellation);
        var survey = found with { Ensemble = found.Readdress(configured) };
        if (!survey.Holders.Any())
        {
            throw new StoreException($"There is nothing to accept: none of {string.Join(", ", configured)} answers with a copy of the log. "
                + "Check them with 'mesos log status', and restore a backup if they are empty.");
        }

        var reachable = survey.Ensemble.Members.Except(survey.Unreachable).ToList();
        if (reachable.Count < (skipUnreachable ? survey.Ensemble.Quorum : survey.Ensemble.Members.Length))
        {
            throw new StoreException($"No answer from {string.Join(", ", survey.Unreachable)}, which may hold the newest entries. "
                + "Bring the server back, with an empty database if its data is lost"
                + (reachable.Count < survey.Ensemble.Quorum ? "." : ", or give up its data with --skip_unreachable."));
        }

        var shown = new Dictionary<string, ReplicaMetadata?>(survey.Shown);
        foreach (var name in survey.Ensemble == found.Ensemble ? reachable.Except(survey.Intact) : reachable)
            shown[name] = await Suspend(name, survey, cancellation);
        await RunRound(survey with { Shown = shown }, reachable, cancellation);
    }

    private async Task RequireNoLoss(ReplicaSurvey survey, CancellationToken cancellation)
    {
        // The finding is stored in the replica, so that a silo without the same evidence does not resume the log.
        foreach (var name in survey.Holders.Except(survey.Intact))
        {
            var shown = survey.Shown[name]!;
            if (!shown.IsSuspended || !shown.Known.Outdate(name, shown))
                await Suspend(name, survey, cancellation);
        }

        if (survey.Unreachable.Any())
        {
            throw new NoQuorumException("Too few replicas of the log vote after a failover or restore. They resume when all answer; "
                + $"waiting for {string.Join(", ", survey.Unreachable)}. "
                + "If a replica is lost for good, run 'mesos log accept --skip_unreachable'.");
        }

        if (survey.Intact.Count() < survey.Ensemble.Quorum)
        {
            throw new NoQuorumException($"{string.Join(", ", survey.Ensemble.Members.Except(survey.Intact))} may have lost acknowledged "
                + "entries of the log in a failover or restore. The remaining data is kept. Put back a newer copy if you have one, "
                + "or run 'mesos log accept' to go on with what is there.");
        }
    }

    private async Task<ReplicaMetadata> Suspend(string name, ReplicaSurvey survey, CancellationToken cancellation)
    {
        var request = new SuspendRequest(survey.Shown[name]!.Incarnation, survey.Ensemble, options.Draw());
        var reply = await open(name).Ask(request, cancellation);
        return reply is LogReply.Accepted ? reply.Metadata
            : throw new NoQuorumException($"{name} changed while it was examined; try again.");
    }

    private async Task RunRound(ReplicaSurvey survey, IEnumerable<string> names, CancellationToken cancellation)
    {
        var participants = names.Select(name => (Replica: open(name), Shown: survey.Shown[name]!)).ToList();
        foreach (var (replica, _) in participants.Where(participant => participant.Shown.Ensemble.Id != survey.Ensemble.Id))
            await replica.Ask(new AdoptRequest(survey.Ensemble), cancellation);

        // A restored replica has forgotten its later promises, even those of an earlier repair. The clock outbids them.
        var highest = participants.Select(participant => participant.Shown.Promised)
            .Concat(survey.Evidence.Items.Select(sighting => sighting.Incarnation.Number)).Max();
        var proposal = Math.Max(highest + ProposalMargin, options.Time.GetUtcNow().ToUnixTimeMilliseconds());
        await new RepairRound(survey.Ensemble, participants, proposal).Run(options.Draw, cancellation);
    }

    private async Task<ReplicaSurvey> Survey(CancellationToken cancellation)
    {
        var witnessed = options.Witness.Snapshot();
        var shown = new Dictionary<string, ReplicaMetadata?>();
        for (var names = configured; names.Count > 0; names = [.. LogDirectory.Newest(shown).Members.Except(shown.Keys)])
            await Describe(names);
        var survey = ReplicaSurvey.Of(LogDirectory.Newest(shown), shown, witnessed);

        // Evidence counts only against an answer that was asked for after the evidence was collected.
        await Describe([.. survey.Holders.Except(survey.Intact)]);
        return survey;

        async Task Describe(IReadOnlyList<string> names)
        {
            var answers = await Task.WhenAll(names.Select(name => LogDirectory.Look(open(name), cancellation)));
            cancellation.ThrowIfCancellationRequested();
            foreach (var (name, metadata) in names.Zip(answers))
                shown[name] = metadata;
        }
    }
}
