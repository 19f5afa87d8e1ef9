using System.Runtime.InteropServices;

namespace MesosOrleans.Values;

/// <summary>
/// What a slave has, an offer holds or a task uses: a small struct whose default is nothing. CPUs, disk and memory of role <c>*</c> are numbers in it, so reckoning with them allocates nothing; whatever else there
/// is, is a list beside them that is shared while it does not change. Equal quantities are equal values. Scalars are thousandths and overflow is an error.
/// Source of the rules: Mesos 0.19 <c>src/common/resources.cpp</c>.
/// </summary>
[Immutable]
public readonly partial record struct Resources
{
    private readonly long _cpus;
    private readonly long _disk;
    private readonly long _mem;
    private readonly Resource[]? _others;

    private Resources(long cpus, long disk, long mem, Resource[] others) => (_cpus, _disk, _mem, _others) = (cpus, disk, mem, others.Length == 0 ? null : others);

    /// <summary>Nothing.</summary>
    public static Resources Empty => default;

    /// <summary>True if there are no entries. A negative scalar is an entry.</summary>
    public bool IsEmpty => (_cpus | _disk | _mem) == 0 && _others is null;

    /// <summary>All of it, sorted by name, role and type. Made anew each time: what runs for each task reads <see cref="Common"/> and <see cref="Others"/>.</summary>
    public ReadOnlySpan<Resource> Entries => ToEntries();

    /// <summary>As <see cref="Entries"/>, for code that cannot hold a span.</summary>
    public IReadOnlyList<Resource> List => ImmutableCollectionsMarshal.AsImmutableArray(ToEntries());

    /// <summary>The three scalars of role <c>*</c> that nearly everything has, in thousandths; 0 is none.</summary>
    public (long Cpus, long Disk, long Mem) Common => (_cpus, _disk, _mem);

    /// <summary>The entries that are not <see cref="Common"/>: ports, what is reserved, and what operators have named.</summary>
    public ReadOnlySpan<Resource> Others => _others;

    /// <summary>CPUs, summed over roles.</summary>
    public double Cpus => Milli("cpus") / 1000.0;

    /// <summary>Memory in MB, summed over roles.</summary>
    public double Mem => Milli("mem") / 1000.0;

    /// <summary>Disk in MB, summed over roles.</summary>
    public double Disk => Milli("disk") / 1000.0;

    /// <summary>The entries of role <c>*</c>.</summary>
    public Resources Unreserved => ForRole(Resource.AnyRole);

    /// <summary>The entries that are reserved for some role.</summary>
    public Resources Reserved => AsOthers(ResourceEntries.Where(Rest, static (entry, _) => entry.Role != Resource.AnyRole));

    /// <summary>The persistent volumes.</summary>
    public Resources Volumes => AsOthers(ResourceEntries.Where(Rest, static (entry, _) => entry.IsVolume));

    /// <summary>The shared volumes.</summary>
    public Resources Shared => AsOthers(ResourceEntries.Where(Rest, static (entry, _) => entry.IsShared));

    /// <summary>Everything but the shared volumes.</summary>
    public Resources NonShared => new(_cpus, _disk, _mem, ResourceEntries.Where(Rest, static (entry, _) => !entry.IsShared));

    /// <summary>The entries that can be given to a task (<see cref="Resource.IsAllocatable"/>): no negative scalars.</summary>
    public Resources Allocatable => new(Math.Max(0, _cpus), Math.Max(0, _disk), Math.Max(0, _mem), ResourceEntries.Where(Rest, static (entry, _) => entry.IsAllocatable));

    /// <summary>
    /// True for whatever is made here, and what all arithmetic relies on. What comes over the wire may be anything: entries that are there twice would pass for half of what they are, so who gets resources from outside
    /// looks at this first.
    /// </summary>
    public bool IsCanonical => ResourceEntries.AreCanonical(Rest) && !Array.Exists(Rest, IsCommon);

    /// <summary>True if there is a dynamic reservation, a volume or a disk source.</summary>
    internal bool HasDetails => _others is not null && Array.Exists(_others, static entry => entry.Details is not null);

    /// <summary><see cref="Others"/> as the object that values share.</summary>
    internal Resource[] Rest => _others ?? [];

    /// <summary>The sum of <paramref name="entries"/>, in any order; equal identities are added up, zero and empty ones dropped.</summary>
    /// <exception cref="OverflowException">A sum exceeds 64 bits of thousandths.</exception>
    public static Resources Of(params ReadOnlySpan<Resource> entries) => AsListed(ResourceEntries.Of(entries));

    /// <summary>Thousandths of the scalar <paramref name="name"/>, summed over roles; 0 if there is none.</summary>
    /// <exception cref="OverflowException">The sum exceeds 64 bits.</exception>
    public long Milli(string name)
    {
        var sum = name switch { "cpus" => _cpus, "disk" => _disk, "mem" => _mem, _ => 0 };
        foreach (var entry in Others)
        {
            if (entry.Type == ValueType.Scalar && entry.Name == name)
                sum = checked(sum + entry.Milli);
        }
        return sum;
    }

    /// <summary>The ranges <paramref name="name"/>, united over roles; null if there are none.</summary>
    public Ranges? RangesOf(string name)
    {
        Ranges? sum = null;
        foreach (var entry in Others)
        {
            if (entry.Type == ValueType.Ranges && entry.Name == name)
                sum = sum is null ? entry.Ranges : sum + entry.Ranges;
        }
        return sum;
    }

    /// <summary>The entries of exactly <paramref name="role"/>.</summary>
    public Resources ForRole(string role)
    {
        var others = ResourceEntries.Where(Rest, static (entry, wanted) => entry.Role == wanted, role);
        return role == Resource.AnyRole ? new(_cpus, _disk, _mem, others) : new(0, 0, 0, others);
    }

    /// <summary>The entries that meet a condition.</summary>
    public Resources Where(Func<Resource, bool> condition) =>
        AsListed(ResourceEntries.Where(ToEntries(), static (entry, holds) => holds(entry), condition));

    /// <summary>Each entry with one more reservation on its stack, as RESERVE takes them.</summary>
    public Resources Reserve(Reservation reservation) => Select(entry => entry.Reserve(reservation));

    /// <summary>What a role may be offered: unreserved resources, its own reservations and those of its ancestors.</summary>
    public Resources AllocatableTo(string role) => new(_cpus, _disk, _mem, ResourceEntries.Where(
        Rest, static (entry, to) => entry.Role == Resource.AnyRole || entry.Role == to || Reservation.IsBelow(to, entry.Role), role));

    /// <summary>What a scheduler with these features may be offered.</summary>
    public Resources VisibleTo(ResourceFeatures features) =>
        new(_cpus, _disk, _mem, ResourceEntries.Where(Rest, static (entry, known) => (entry.Features & ~known) == 0, features));

    /// <summary>The bare quantities under one role, without dynamic reservations, volumes or disk sources.</summary>
    /// <exception cref="OverflowException">A sum exceeds 64 bits of thousandths.</exception>
    public Resources Flatten(string role = Resource.AnyRole)
    {
        if (!HasDetails && ForRole(role) == this)
            return this;

        var flat = Entries.ToArray();
        for (var i = 0; i < flat.Length; i++)
            flat[i] = flat[i].Bare(role);
        return Of(flat);
    }

    /// <inheritdoc/>
    public bool Equals(Resources other) => Common == other.Common && (_others == other._others || Others.SequenceEqual(other.Others));

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.Add(Common);
        foreach (var entry in Others)
            hash.Add(entry);
        return hash.ToHashCode();
    }

    /// <summary>
    /// Of a list that is not written to any more, and may be a stranger's: it costs one glance at each entry, however large. What is wrong with it stays, for who asks <see cref="IsCanonical"/>.
    /// </summary>
    internal static Resources AsListed(Resource[] entries)
    {
        var (cpus, disk, mem, last) = (0L, 0L, 0L, "");
        foreach (var entry in entries)
        {
            if (entry is not null && !IsCommon(entry))
                continue;
            if (entry is null || entry.Milli == 0 || string.CompareOrdinal(last, entry.Name) >= 0)
                return AsOthers(entries);

            last = entry.Name;
            (last == "cpus" ? ref cpus : ref last == "disk" ? ref disk : ref mem) = entry.Milli;
        }
        return new Resources(cpus, disk, mem, ResourceEntries.Where(entries, static (entry, _) => !IsCommon(entry)));
    }

    /// <summary>The same without any glance, of a list that is said to have nothing of <see cref="Common"/>.</summary>
    internal static Resources AsOthers(Resource[] entries) => new(0, 0, 0, entries);

    /// <summary>
    /// An equal value with its own list of reservations and disks. A message refers to a value whose list it already holds, and Orleans
    /// cannot read such a reference into a nullable field.
    /// </summary>
    internal Resources Unshared() => new(_cpus, _disk, _mem, [.. Rest]);

    internal Resources Select(Converter<Resource, Resource> change) => Of(Array.ConvertAll(ToEntries(), change));

    /// <summary>The inverse of <see cref="Common"/>.</summary>
    internal static Resources OfCommon(long cpus, long disk, long mem) => new(cpus, disk, mem, []);

    /// <summary>Not to be written to.</summary>
    internal Resource[] ToEntries() => ResourceEntries.Interleave(ResourceEntries.Of(_cpus, _disk, _mem), Rest);

    private static bool IsCommon(Resource entry) =>
        entry is { Type: ValueType.Scalar, Details: null, Role: Resource.AnyRole, Name: "cpus" or "disk" or "mem" };
}
