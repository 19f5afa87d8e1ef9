using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Allocation;

// What the allocator is told, and the accounts that follow from it.
internal sealed partial class HierarchicalAllocator
{
    /// <summary>
    /// A framework comes, goes away for a while (which clears its filters), or returns; repeating it is harmless. What it holds in a role that it has no more still counts there. A role that is none of the
    /// settings' is offered nothing: the framework's subscription was granted before the operator took the role away, and its tasks go on.
    /// </summary>
    /// <param name="id">Which.</param>
    /// <param name="roles">All its roles, and whether it wants offers as them.</param>
    /// <param name="checkpoint">It wants only slaves that checkpoint.</param>
    /// <param name="features">The kinds of resources that its scheduler understands.</param>
    public void SetFramework(FrameworkId id, IEnumerable<(string Role, bool Active)> roles, bool checkpoint, ResourceFeatures features = 0)
    {
        var reported = roles.Where(role => Knows(role.Role)).ToDictionary(role => new FrameworkRole(id, role.Role), role => role.Active);
        foreach (var former in _reported.GetValueOrDefault(id, []).Where(former => !reported.ContainsKey(former.Holder)))
        {
            GiveUp(former);
        }

        var news = false;
        foreach (var (holder, wanted) in reported)
        {
            var account = Know(holder);
            news |= wanted && (!account.Active || (account.Checkpoint && !checkpoint) || account.Features != features);
            (account.IsReported, account.Checkpoint, account.Features) = (true, checkpoint, features);
            if (wanted && !account.Active)
            {
                account.Activate();
            }
            else if (!wanted)
            {
                Deactivate(account);
            }
        }

        _reported[id] = [.. reported.Keys.Select(Know)];
        if (news)
        {
            MarkAll();
        }
    }

    /// <summary>Call this after each <see cref="SetFramework"/>.</summary>
    internal void SetTakesRemainders(FrameworkId id, bool takesRemainders)
    {
        var changed = _reported[id].FindAll(account => account.Active && account.TakesRemainders != takesRemainders);
        changed.ForEach(account => account.TakesRemainders = takesRemainders);
        if (changed.Count > 0)
        {
            MarkAll();
        }
    }

    /// <summary>Call this after each <see cref="SetFramework"/>.</summary>
    internal void SetAccepted(FrameworkId id, AgentRestrictions accepts)
    {
        var changed = _reported[id].FindAll(account => account.Accepts != accepts);
        changed.ForEach(account => account.Accepts = accepts);
        if (changed.Count > 0)
        {
            MarkAll();
        }
    }

    /// <summary>An offer has timed out. That has no consequence unless another framework wants offers.</summary>
    internal void RecordTimeout(FrameworkRole holder, DateTimeOffset now)
    {
        if (_frameworks.TryGetValue(holder, out var framework) && framework.Active
            && _frameworks.Values.Any(other => other.Active && other.Holder.FrameworkId != holder.FrameworkId))
        {
            _silent.RecordTimeout(framework, now);
        }
    }

    /// <summary>A framework has ended. What it holds comes back with the ledgers.</summary>
    public void RemoveFramework(FrameworkId id)
    {
        if (_reported.Remove(id, out var accounts))
        {
            accounts.ForEach(GiveUp);
        }
    }

    /// <summary>
    /// Replaces what was known of a slave, and of the proposals made for it: they are in the ledger now, or were refused by it.
    /// </summary>
    public void SetSlave(SlaveLedgerView view)
    {
        ArgumentNullException.ThrowIfNull(view);
        if (!_slaves.TryGetValue(view.SlaveId, out var slave))
        {
            _slaves.Add(view.SlaveId, slave = new AllocationSlave(view.SlaveId) { Index = _slaveList.Count });
            _slaveList.Add(slave);
        }

        Count(slave, -1);
        // A slave grain that was activated anew knows no total until its agent is back.
        slave.Awaited = view.Total.IsEmpty ? slave.Awaited + slave.Total : default;
        SetTotal(slave, view.Total);
        slave.Basis = view.Basis;
        slave.Active = view.Active;
        slave.Checkpoint = view.Checkpoint;
        slave.Restrictions = view.Restrictions;
        slave.Hostname = view.Hostname;
        slave.Allowed = Allows(slave);
        slave.IsOpened = IsOpened(slave);
        slave.Kept = KeptOn(slave);
        slave.IsWithheld = IsWithheld(slave);
        var before = slave.Held.Count;
        var available = view.Total;
        foreach (var (holder, resources) in view.Shares)
        {
            var framework = Know(holder);
            framework.Hold(resources);
            slave.Held.Add((framework, resources));
            available -= resources;
        }

        // After the new entries are counted, so that who stays is never forgotten in between.
        ReleaseAll(slave.Proposed, slave.Proposed.Count);
        ReleaseAll(slave.Held, before);
        available = view.Total.HasDetails ? available.NonShared + view.Total.Shared : available;
        slave.SetAvailable(available - view.Withheld, view.Offers);
        Count(slave, 1);
        Mark(slave);
    }

    /// <summary>Sets <see cref="AllocationSlave.Awaited"/>, unless the slave is back.</summary>
    public void Await(SlaveId id, Resources size)
    {
        if (_slaves.TryGetValue(id, out var slave) && slave.Total.IsEmpty && slave.Awaited != size)
        {
            Count(slave, -1);
            slave.Awaited = size;
            Count(slave, 1);
        }
    }

    /// <summary>Replaces all quotas. <see cref="PlanRescinds"/> says which offers are in their way.</summary>
    internal void SetQuotas(ImmutableDictionary<string, RoleQuota> quotas)
    {
        if (quotas.Count == Quotas.Count && quotas.All(Quotas.Contains))
        {
            return;
        }

        (Quotas, _quota) = (quotas, quotas.IsEmpty ? null : new QuotaLedger(quotas));
        foreach (var role in _roles.Values)
        {
            role.Quota = _quota?.AccountOf(role.Name);
        }

        foreach (var slave in _slaveList)
        {
            _quota?.CountReservations(slave.Total, 1);
            Count(slave, 1);
            Mark(slave);
        }
    }

    /// <summary>Takes a slave out of the quota accounts before it changes (-1), or puts it back afterwards (1).</summary>
    private void Count(AllocationSlave slave, int sign)
    {
        _quota?.Count(slave, sign);
        _cut.RecordChange();
    }

    /// <summary>Another list of slaves that may be offered. Offers that stand are left alone.</summary>
    public void SetWhitelist(Whitelist whitelist)
    {
        ArgumentNullException.ThrowIfNull(whitelist);
        _whitelist = whitelist;
        LookAtSlaves();
    }

    /// <summary>Operators have ordered something else: weights count from the next allocation on. Offers that stand are left alone.</summary>
    public void SetOrders(AllocationOrders orders)
    {
        ArgumentNullException.ThrowIfNull(orders);
        _orders = orders;
        foreach (var role in _roles.Values)
        {
            role.Client.Weigh(WeightOf(role.Name));
        }

        LookAtSlaves();
    }

    private void LookAtSlaves()
    {
        foreach (var slave in _slaveList)
        {
            if (slave.Allowed != Allows(slave) || slave.IsWithheld != IsWithheld(slave)
                || slave.IsOpened != IsOpened(slave) || slave.Kept != KeptOn(slave))
            {
                Count(slave, -1);
                slave.Allowed = Allows(slave);
                slave.IsOpened = IsOpened(slave);
                slave.Kept = KeptOn(slave);
                slave.IsWithheld = IsWithheld(slave);
                Count(slave, 1);
                Mark(slave);
            }
        }
    }

    private bool Allows(AllocationSlave slave) => _whitelist.Allows(slave.Hostname) && !_orders.Deactivated.Contains(slave.Id)
        && !_orders.IsClosed(slave.Id, slave.Hostname);

    private bool IsWithheld(AllocationSlave slave) => _orders.OffersOnlyReservations(slave.Id, slave.Hostname);

    private bool IsOpened(AllocationSlave slave) => _orders.Opened.Contains(slave.Id.Value);

    private Resources KeptOn(AllocationSlave slave) => _orders.Holds.GetValueOrDefault(slave.Id.Value);

    private double WeightOf(string role) => _orders.Weights.GetValueOrDefault(role, _settings.Roles.GetValueOrDefault(role, 1));

    /// <summary>A slave has left, with all that was held on it.</summary>
    public void RemoveSlave(SlaveId id)
    {
        if (_slaves.Remove(id, out var slave))
        {
            Count(slave, -1);
            slave.Removed = true;
            _filters.Clear(slave);
            ReleaseAll(slave.Proposed, slave.Proposed.Count);
            ReleaseAll(slave.Held, slave.Held.Count);
            SetTotal(slave, Resources.Empty);
            var last = _slaveList[^1];
            _slaveList[slave.Index] = last;
            last.Index = slave.Index;
            _slaveList.RemoveAt(_slaveList.Count - 1);
        }
    }

    /// <summary>
    /// A framework does not want these of a slave for a while (rule 7.7). Says nothing if the framework is away, or the slave unknown.
    /// </summary>
    public void Refuse(FrameworkRole holder, SlaveId slave, Resources refused, double refuseSeconds, DateTimeOffset now)
    {
        if (_frameworks.TryGetValue(holder, out var framework) && framework.Active && _slaves.TryGetValue(slave, out var known))
        {
            var length = _settings.RefusalLength(refuseSeconds);
            _filters.Add(framework, known, refused, length < DateTimeOffset.MaxValue - now ? now + length : DateTimeOffset.MaxValue);
            RecordAnswer(framework);
            if (framework.TakesRemainders)
            {
                _cut.AwaitRefusals(now);
            }
        }
    }

    /// <summary>A framework wants everything again in this role (rule 7.8).</summary>
    public void Revive(FrameworkRole holder)
    {
        if (_frameworks.TryGetValue(holder, out var framework))
        {
            _filters.Clear(framework, _mark);
            RecordAnswer(framework);
        }
    }

    private void RecordAnswer(AllocationFramework framework)
    {
        if (_silent.Remove(framework))
        {
            MarkAll();
        }
    }

    private AllocationFramework Know(FrameworkRole holder)
    {
        if (!_frameworks.TryGetValue(holder, out var framework))
        {
            var role = RoleOf(holder.Role);
            role.AccountCount++;
            _frameworks.Add(holder, framework = new AllocationFramework(holder, role, _pool));
        }

        return framework;
    }

    private AllocationRole RoleOf(string name)
    {
        if (_roles.TryGetValue(name, out var role))
        {
            return role;
        }

        var parent = RolePath.Parent(name) is { } above ? RoleOf(above) : null;
        _roles.Add(name, role = new AllocationRole(_pool, name, WeightOf(name), parent) { Quota = _quota?.AccountOf(name) });
        role.Attach(_order);
        return role;
    }

    private void GiveUp(AllocationFramework framework)
    {
        Deactivate(framework);
        framework.IsReported = false;
        Forget(framework);
    }

    private void Deactivate(AllocationFramework framework)
    {
        if (framework.Active)
        {
            _filters.Clear(framework, static _ => { });
            _silent.Remove(framework);
            framework.TakesRemainders = false;
            framework.Deactivate();
        }
    }

    /// <summary>An unreported account stays while a ledger names it, and an implicit role while it has an account or child.</summary>
    private void Forget(AllocationFramework framework)
    {
        if (framework.Mentions > 0 || framework.IsReported || !_frameworks.Remove(framework.Holder))
        {
            return;
        }

        var role = framework.Role;
        role.AccountCount--;
        for (; role is { AccountCount: 0, Children: null } && !_settings.Roles.ContainsKey(role.Name); role = role.Parent)
        {
            _roles.Remove(role.Name);
            role.Detach();
        }
    }

    private void ReleaseAll(List<(AllocationFramework Framework, Resources Resources)> entries, int count)
    {
        for (var i = 0; i < count; i++)
        {
            entries[i].Framework.Release(entries[i].Resources);
            Forget(entries[i].Framework);
        }

        entries.RemoveRange(0, count);
    }

    private void SetTotal(AllocationSlave slave, Resources total)
    {
        if (!slave.Total.Equals(total))
        {
            _pool.Subtract(slave.Total);
            _pool.Add(total);
            _quota?.CountReservations(slave.Total, -1);
            _quota?.CountReservations(total, 1);
            slave.Total = total;
        }
    }
}
