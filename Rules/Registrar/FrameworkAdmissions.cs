using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Registrar;

/// <summary>The stored list of framework IDs. An ID is in it once its write has succeeded.</summary>
internal interface IFrameworkList
{
    ImmutableArray<FrameworkId> Frameworks { get; }

    /// <summary>A framework that came without authentication has no entry.</summary>
    IReadOnlyDictionary<FrameworkId, string> Owners { get; }
}

/// <summary>The registrar's answer to a request for a framework ID.</summary>
internal abstract record FrameworkAdmission
{
    private FrameworkAdmission()
    {
    }

    /// <summary>Add the ID to the list, and then call <see cref="FrameworkAdmissions.EndWrite"/>.</summary>
    public sealed record Admitted(FrameworkId Framework) : FrameworkAdmission;

    /// <summary>The list already has the ID for this principal.</summary>
    public sealed record Listed : FrameworkAdmission;

    public sealed record Refused(string Reason) : FrameworkAdmission;
}

/// <summary>
/// Decides which framework IDs the registrar lists, and for whom. A scheduler either draws a new ID or claims one of its own choice.
/// <para>Invariants: an ID has one owner. A principal has at most <see cref="MasterSettings.MaxOpenPerClient"/> IDs, including those that
/// are being written. A chosen ID whose framework has ended leaves a tombstone in the log, and cannot be claimed while that lasts.</para>
/// <para>Create it after the list has been recovered. Its state lasts for one activation of the registrar.</para>
/// </summary>
internal sealed class FrameworkAdmissions
{
    /// <summary>Ended frameworks that are kept for people (rule 5.7).</summary>
    public const int CompletedMax = 50;

    private readonly IFrameworkList _list;
    private readonly MasterIdentity _identity;
    private readonly FrameworkOwners _owners;
    private readonly int _completedLimit;
    private readonly Queue<FrameworkView> _completed = new();

    /// <summary>The admitted IDs whose writes have not all ended.</summary>
    private readonly Dictionary<FrameworkId, PendingWrites> _writing = [];

    /// <summary>Since when the registrar waits for each ID's first subscription. Only the framework's grain knows if that came.</summary>
    private readonly Dictionary<FrameworkId, DateTimeOffset> _awaitedSince = [];

    public FrameworkAdmissions(IFrameworkList list, MasterIdentity identity, MasterSettings settings, DateTimeOffset now)
    {
        _list = list;
        _identity = identity;
        _owners = new FrameworkOwners(settings.MaxOpenPerClient, list.Owners);
        _completedLimit = Math.Max(CompletedMax, settings.History.Frameworks);
        foreach (var framework in list.Frameworks)
        {
            _awaitedSince.Add(framework, now);
        }
    }

    /// <summary>After this time, the scheduler that asked for an ID has died or has not heard the answer.</summary>
    public TimeSpan SubscriptionTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The frameworks that have ended, the newest last.</summary>
    public IEnumerable<FrameworkView> Completed => _completed;

    /// <summary>
    /// The writes that end a framework in the log, or none if the log has no record of it. They come before its removal from the list,
    /// because a record that stayed would bring the framework back.
    /// </summary>
    /// <param name="framework">The framework that has ended.</param>
    /// <param name="records">The log's records.</param>
    /// <param name="tombstone">The current time, encoded.</param>
    /// <param name="readTombstones">Decodes all tombstones. It is called only when the oldest must go.</param>
    public static ImmutableArray<RegistryRecord> PlanRemoval(
        FrameworkId framework, RecordTable records, byte[] tombstone, Func<IReadOnlyDictionary<string, DateTimeOffset>> readTombstones)
    {
        if (records.Find(RecordKinds.Framework.Name, framework.Value) is null)
        {
            return [];
        }

        var deletion = records.Next(RecordKinds.Framework.Name, framework.Value, null);
        if (!ChosenIds.IsChosen(framework))
        {
            return [deletion];
        }

        var kind = RecordKinds.EndedFramework.Name;
        var isFull = records.OfKind(kind).Count() >= ChosenIds.MaxTombstones;
        var expired = isFull ? ChosenIds.Expired(readTombstones()) : [];
        return [deletion, .. expired.Select(id => records.Next(kind, id, null)), records.Next(kind, framework.Value, tombstone)];
    }

    /// <summary>True if a scheduler that asks again may keep the ID that it drew before.</summary>
    public bool IsListedFor(FrameworkId framework, string? principal) =>
        _list.Frameworks.Contains(framework) && _list.Owners.GetValueOrDefault(framework) == principal;

    /// <summary>Makes a new ID. The answer is never <see cref="FrameworkAdmission.Listed"/>.</summary>
    public FrameworkAdmission Draw(string? principal, DateTimeOffset now)
    {
        // After a restore, a scheduler can have claimed an ID of this silo while another one led.
        var framework = _identity.NewFrameworkId();
        while (_list.Frameworks.Contains(framework) || _writing.ContainsKey(framework))
        {
            framework = _identity.NewFrameworkId();
        }

        return Admit(framework, principal, now);
    }

    public FrameworkAdmission Claim(FrameworkId framework, string? principal, RecordTable records, DateTimeOffset now)
    {
        if (records.Find(RecordKinds.EndedFramework.Name, framework.Value) is not null)
        {
            return new FrameworkAdmission.Refused(SubscribeAnswer.Removed);
        }

        if (_list.Frameworks.Contains(framework))
        {
            return IsListedFor(framework, principal) ? new FrameworkAdmission.Listed() : RefuseForeign(framework);
        }

        // A claim that has timed out comes again while its write still waits for the database.
        if (!_writing.TryGetValue(framework, out var writes))
        {
            return Admit(framework, principal, now);
        }

        if (writes.Principal != principal)
        {
            return RefuseForeign(framework);
        }

        writes.Count++;
        return new FrameworkAdmission.Admitted(framework);
    }

    /// <summary>The write of an admitted ID has succeeded or failed. The list shows which.</summary>
    public void EndWrite(FrameworkId framework)
    {
        var writes = _writing[framework];
        writes.Count--;
        if (writes.Count > 0)
        {
            return;
        }

        _writing.Remove(framework);
        if (!_list.Frameworks.Contains(framework))
        {
            // Retries during an outage must not use up the principal's limit.
            _owners.Remove(framework);
        }
    }

    /// <summary>The ID has left the list. <paramref name="completed"/> is null if the framework leaves no history.</summary>
    public void RecordRemoval(FrameworkId framework, FrameworkView? completed)
    {
        _owners.Remove(framework);
        _awaitedSince.Remove(framework);
        if (completed is null)
        {
            return;
        }

        _completed.Enqueue(completed);
        if (_completed.Count > _completedLimit)
        {
            _completed.Dequeue();
        }
    }

    /// <summary>True if the framework's grain should give the ID back unless a scheduler has subscribed with it.</summary>
    public bool IsOverdue(FrameworkId framework, DateTimeOffset now) =>
        _awaitedSince.TryGetValue(framework, out var since) && now - since >= SubscriptionTimeout;

    /// <summary>The framework's grain has heard that the ID is overdue.</summary>
    public void StopWaiting(FrameworkId framework) => _awaitedSince.Remove(framework);

    private static FrameworkAdmission.Refused RefuseForeign(FrameworkId framework) =>
        new($"Framework {framework} belongs to another principal");

    private FrameworkAdmission Admit(FrameworkId framework, string? principal, DateTimeOffset now)
    {
        if (_owners.Add(framework, principal) is { } refusal)
        {
            return new FrameworkAdmission.Refused(refusal);
        }

        _writing.Add(framework, new PendingWrites(principal));
        _awaitedSince[framework] = now;
        return new FrameworkAdmission.Admitted(framework);
    }

    private sealed class PendingWrites(string? principal)
    {
        public string? Principal => principal;

        public int Count { get; set; } = 1;
    }
}
