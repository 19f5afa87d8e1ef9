using MesosOrleans.Authentication;

namespace MesosOrleans.Flags;

/// <summary>The flags that a <see cref="SecurityFolder"/> stands for.</summary>
internal sealed record FolderSettings(SecurityFolder Folder)
{
    /// <summary>Every other source overrides these.</summary>
    public Dictionary<string, string> Defaults { get; } = new(Folder.ReadSettings());

    /// <summary>These override every other source, so that a stray variable cannot weaken a secure cluster.</summary>
    public Dictionary<string, string> Fixed { get; } = [];

    public void Apply(FlagSet set, List<GivenFlag> given, List<string> warnings)
    {
        foreach (var one in Read(Fixed))
        {
            if (given.Find(other => other.Flag == one.Flag) is { } other && !one.Raw.Contains(other.Raw, StringComparison.Ordinal))
            {
                warnings.Add($"{other.Origin} has no effect, because {Folder.Root} sets --{one.Flag.Name}={one.Raw}");
            }

            given.Insert(0, one);
        }

        given.AddRange(Read(Defaults));

        IEnumerable<GivenFlag> Read(Dictionary<string, string> settings) =>
            FlagSources.FromSettings(set, settings).Select(one => one with { Origin = Folder.Settings });
    }
}
