using MesosOrleans.Registrar;
using MesosOrleans.Security;

namespace MesosOrleans.Silo.Security;

/// <summary>Keeps the access and node records in the registry. Any silo may write them.</summary>
internal sealed class AccessStore(SiloIdentity identity, RegistryRecordsClient registry, RecordCodec codec, TimeProvider time) : IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private volatile RemovalArchive _archive = new(null, []);
    private volatile bool _hasChecked;

    /// <summary>Also stores this silo's address, and its copy of the records if the registry is new or restored.</summary>
    public async Task<AccessView> Refresh()
    {
        var key = identity.View.RecordKey;
        var stored = codec.Get(await Read((RecordKinds.Access.Name, key)), RecordKinds.Access, key);
        await Apply(stored, key);
        if (stored?.Revision != identity.View.State.Revision || !IsComplete(stored))
        {
            await Change(state => AccessRules.Announce(state, identity.Self));
        }

        if (!_hasChecked) await ReplaceOwnRecord();

        return identity.View;
    }

    /// <summary>Reads the nodes with these IDs, or all for null.</summary>
    public async Task<Dictionary<string, StoredNode>> Nodes(params IEnumerable<string?> ids) =>
        codec.GetAll(await Read([.. ids.Select(id => (RecordKinds.Node.Name, id))]), RecordKinds.Node);

    public Task<AccessView> Change(Func<AccessState, AccessState> change) => Change((state, _) => Task.FromResult(change(state)));

    /// <summary>Repeats the change on newer records if another silo wrote first. It can stage changes of the selected records.</summary>
    public async Task<AccessView> Change(
        Func<AccessState, FencedRecords<Guid>, Task<AccessState>> change, params (string Kind, string? Key)[] selection)
    {
        var records = new FencedRecords<Guid>(registry, codec, RecordKinds.AccessWriter, time);
        var key = identity.View.RecordKey;
        AccessState? after = null;
        await _turn.WaitAsync();
        try
        {
            await records.Change([(RecordKinds.Access.Name, key), .. selection], Stage, Guid.NewGuid);
            identity.Apply(after);
            return identity.View;
        }
        finally
        {
            _turn.Release();
        }

        async Task<bool> Stage(RecordTable table)
        {
            var stored = codec.Get(table, RecordKinds.Access, key);
            var archive = await Apply(stored, key);
            var before = identity.View.State;
            after = TeamRules.WithIdentities(await change(TeamRules.WithIdentities(before), records));
            if (after != before) after = after with { Revision = AccessRules.NextRevision(before.Revision, time.GetUtcNow()) };
            if (after.Revision != stored?.Revision) Put(records, key, after, archive);
            return records.StagedBytes > 0;
        }
    }

    public void Dispose() => _turn.Dispose();

    private static void Put(FencedRecords<Guid> records, string key, AccessState state, RemovalArchive archive)
    {
        var (record, page) = archive.Split(state, $"{key} {Guid.NewGuid():N}");
        records.Put(RecordKinds.Access, key, record);
        if (page is not null) records.Put(RecordKinds.Removals, record.LastRemovalPage!, page);
    }

    private bool IsComplete(AccessState stored) =>
        ReferenceEquals(TeamRules.WithIdentities(AccessRules.Announce(stored, identity.Self)), stored);

    /// <summary>Merges the record and its pages into this silo's copy. Pages only get more, so the later read misses none.</summary>
    private async Task<RemovalArchive> Apply(AccessState? stored, string key)
    {
        var archive = _archive;
        if (!archive.BelongsTo(stored))
        {
            var pages = codec.GetAll(await Read((RecordKinds.Removals.Name, null)), RecordKinds.Removals);
            var own = pages.Where(page => page.Key.StartsWith(key + " ", StringComparison.Ordinal));
            archive = new(stored?.LastRemovalPage, [.. own.Select(page => page.Value)]);
            _archive = archive;
        }

        identity.Apply(stored is null ? null : archive.Complete(stored));
        return archive;
    }

    /// <summary>This happens once, so that another silo can take over the former address.</summary>
    private async Task ReplaceOwnRecord()
    {
        var self = identity.Self;
        var isOutdated = identity.FormerAddress != self.Address
            || identity.View.State.Silos.Any(silo => silo.Address == self.Address && !silo.Aliases.SequenceEqual(self.Aliases));
        if (isOutdated) await Change(state => AccessRules.Move(state, identity.FormerAddress, self));

        _hasChecked = true;
    }

    private async Task<RecordTable> Read(params (string, string?)[] selection) => await registry.Read([.. selection]);
}
