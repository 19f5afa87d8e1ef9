using System.Collections.Immutable;
using System.Text;

namespace MesosOrleans.Values;

/// <summary>The parts of a <see cref="Resource"/> that Mesos 0.19 did not have. A plain resource has none, and so stays cheap.</summary>
[GenerateSerializer, Immutable, Alias("mesos.ResourceDetails")]
internal sealed class ResourceDetails(ImmutableArray<Reservation> stack, DiskInfo? disk, int copies) : IEquatable<ResourceDetails>
{
    [NonSerialized]
    private string? _key;

    /// <summary>Empty if the resource's role says it all: no reservation, or only a static one.</summary>
    [Id(0)]
    public ImmutableArray<Reservation> Stack { get => field.IsDefault ? [] : field; init; } = stack;

    [Id(1)]
    public DiskInfo? Disk { get; init; } = disk;

    /// <summary>How many times a shared volume was added to a sum; 0 if the resource is not shared.</summary>
    [Id(2)]
    public int Copies { get; init; } = copies;

    /// <summary>The identity as one string, so that merging lists of labelled reservations costs one comparison for each entry.</summary>
    public string Key => _key ??= MakeKey();

    public static ResourceDetails? Of(ImmutableArray<Reservation> stack, DiskInfo? disk, int copies)
    {
        stack = IsStatic(stack) ? [] : stack;
        disk = disk is { Persistence: null, Volume: null, Source: null } ? null : disk;
        return stack.IsEmpty && disk is null && copies == 0 ? null : new(stack, disk, copies);
    }

    /// <summary>False for what <see cref="Of"/> never makes. A peer can send anything.</summary>
    public bool IsCanonical(string role) => Copies >= 0
        && Stack.All(entry => entry?.Role is not null && entry.Labels.All(label => label?.Key is not null))
        && (Stack.IsEmpty ? Disk is not null || Copies > 0 : Stack[^1].Role == role && !IsStatic(Stack))
        && Disk is not ({ Persistence.Id: null } or { Volume.ContainerPath: null } or { Source.Root: null });

    public ResourceDetails WithCopies(int count) => new(Stack, Disk, count) { _key = _key };

    public bool Equals(ResourceDetails? other) =>
        ReferenceEquals(this, other) || (other is not null && Copies == other.Copies && Key == other.Key && Disk == other.Disk);

    public override bool Equals(object? obj) => Equals(obj as ResourceDetails);

    public override int GetHashCode() => Key.GetHashCode(StringComparison.Ordinal);

    private static bool IsStatic(ImmutableArray<Reservation> stack) =>
        stack is [{ Type: ReservationType.Static, Principal: null, Labels.IsEmpty: true }];

    private string MakeKey()
    {
        var key = new StringBuilder();
        foreach (var entry in Stack)
        {
            key.Append('r').Append((int)entry.Type);
            Append(entry.Role, entry.Principal);
            foreach (var label in entry.SortedLabels)
                Append(label.Key, label.Value);
        }

        key.Append(Copies > 0 ? 's' : 'd').Append((int?)Disk?.Source?.Type ?? -1);
        Append(Disk?.Source?.Root, Disk?.Persistence?.Id);
        return key.ToString();

        // The lengths keep users' text from imitating a separator.
        void Append(params ReadOnlySpan<string?> texts)
        {
            foreach (var text in texts)
                key.Append(',').Append(text?.Length ?? -1).Append(':').Append(text);
        }
    }
}
