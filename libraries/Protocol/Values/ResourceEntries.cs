namespace MesosOrleans.Values;

/// <summary>
/// Arithmetic of canonical lists of entries: sorted by name, role and type, one per identity, none that is zero or empty. Each operation is one merge of two lists; an entry or a list that does not change is shared,
/// so no list is ever written to. Source of the rules: Mesos 0.19 <c>src/common/resources.cpp</c>.
/// </summary>
internal static class ResourceEntries
{
    /// <summary>The canonical list of entries in any order.</summary>
    public static Resource[] Of(ReadOnlySpan<Resource> entries)
    {
        var sorted = entries.ToArray();
        Array.Sort(sorted, static (a, b) => a.CompareIdentity(b));
        var merged = new Buffer(sorted.Length);
        for (var i = 0; i < sorted.Length;)
        {
            var sum = sorted[i++];
            while (i < sorted.Length && sum.CompareIdentity(sorted[i]) == 0)
                sum = sum.Plus(sorted[i++]);
            merged.Add(sum);
        }
        return merged.ToArray();
    }

    /// <summary>The three scalars of role <c>*</c>, in thousandths.</summary>
    public static Resource[] Of(long cpus, long disk, long mem)
    {
        var entries = new Buffer((cpus == 0 ? 0 : 1) + (disk == 0 ? 0 : 1) + (mem == 0 ? 0 : 1));
        if (cpus != 0)
            entries.Add(Resource.Scalar("cpus", cpus));
        if (disk != 0)
            entries.Add(Resource.Scalar("disk", disk));
        if (mem != 0)
            entries.Add(Resource.Scalar("mem", mem));
        return entries.ToArray();
    }

    /// <summary>Lists that share no identity, as one. Looks at no quantity, so a stranger's entries can be passed on.</summary>
    public static Resource[] Interleave(Resource[] a, Resource[] b)
    {
        if (a.Length == 0 || b.Length == 0)
            return b.Length == 0 ? a : b;

        var all = new Resource[a.Length + b.Length];
        for (int i = 0, j = 0; i + j < all.Length;)
            all[i + j] = j == b.Length || (i < a.Length && a[i].CompareIdentity(b[j]) < 0) ? a[i++] : b[j++];
        return all;
    }

    public static bool AreCanonical(Resource[] entries)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            if (entries[i] is not { IsCanonical: true } || (i > 0 && entries[i - 1].CompareIdentity(entries[i]) >= 0))
                return false;
        }
        return true;
    }

    public static Resource[] Plus(Resource[] a, Resource[] b)
    {
        if (a.Length == 0 || b.Length == 0)
            return b.Length == 0 ? a : b;

        var sum = new Buffer(Math.Max(a.Length, b.Length));
        int i = 0, j = 0;
        while (i < a.Length || j < b.Length)
        {
            var order = i == a.Length ? 1 : j == b.Length ? -1 : a[i].CompareIdentity(b[j]);
            sum.Add(order < 0 ? a[i++] : order > 0 ? b[j++] : a[i++].Plus(b[j++]));
        }
        return sum.ToArray();
    }

    public static Resource[] Minus(Resource[] a, Resource[] b)
    {
        if (b.Length == 0)
            return a;
        if (a.AsSpan().SequenceEqual(b))
            return [];

        var rest = new Buffer(a.Length);
        var j = 0;
        foreach (var entry in a)
        {
            var order = -1;
            while (j < b.Length && (order = entry.CompareIdentity(b[j])) > 0)
                j++;
            rest.Add(j < b.Length && order == 0 ? entry.Minus(b[j++]) : entry);
        }
        return rest.ToArray();
    }

    public static bool Contain(Resource[] held, Resource[] wanted)
    {
        var i = 0;
        foreach (var entry in wanted)
        {
            // Entries are shared, and comparing labelled reservations is costly.
            if (i < held.Length && ReferenceEquals(held[i], entry))
            {
                i++;
                continue;
            }

            var order = 1;
            while (i < held.Length && (order = entry.CompareIdentity(held[i])) > 0)
                i++;
            if (i == held.Length || order != 0 || !held[i].Covers(entry))
                return false;
        }
        return true;
    }

    public static Resource[] Intersect(Resource[] a, Resource[] b)
    {
        var both = new Buffer(0);
        for (int i = 0, j = 0; i < a.Length && j < b.Length;)
        {
            var order = a[i].CompareIdentity(b[j]);
            if (order == 0)
                both.Add(a[i].Common(b[j]));
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return both.ToArray();
    }

    /// <summary>Those of which something holds, which may speak of a role. Counts first: mostly it is all or none.</summary>
    public static Resource[] Where(Resource[] entries, Func<Resource, string, bool> holds) => Where(entries, holds, Resource.AnyRole);

    public static Resource[] Where<T>(Resource[] entries, Func<Resource, T, bool> holds, T state)
    {
        var count = 0;
        foreach (var entry in entries)
            count += holds(entry, state) ? 1 : 0;
        if (count == entries.Length)
            return entries;

        var (kept, next) = (count == 0 ? [] : new Resource[count], 0);
        foreach (var entry in entries)
        {
            if (holds(entry, state))
                kept[next++] = entry;
        }
        return kept;
    }

    /// <summary>Collects entries that arrive in canonical order; drops those that hold nothing. Grows only past the guess.</summary>
    private struct Buffer(int guess)
    {
        private Resource[] _items = guess == 0 ? [] : new Resource[guess];
        private int _count;

        public void Add(Resource entry)
        {
            if (entry.IsNothing)
                return;
            if (_count == _items.Length)
                Array.Resize(ref _items, Math.Max(4, _count * 2));
            _items[_count++] = entry;
        }

        public readonly Resource[] ToArray() => _count == _items.Length ? _items : _items[.._count];
    }
}
