namespace MesosOrleans.Flags;

/// <summary>The programs of Mesos that have a flag, or that a <see cref="FlagSet"/> stands in for.</summary>
[Flags]
internal enum MesosPrograms
{
    None = 0,
    Master = 1,
    Agent = 2,
    Both = Master | Agent,
}

/// <summary>What happens when a setting of Mesos is given.</summary>
internal enum FlagSupport
{
    Honoured,

    /// <summary>The program logs one line and starts.</summary>
    Accepted,

    /// <summary>The program does not start, unless the value is harmless.</summary>
    Refused,
}

/// <summary>A row of <see cref="MesosFlagTable"/>.</summary>
internal sealed record MesosFlag(MesosPrograms Programs, string Name, FlagSupport Support, string Reason)
{
    /// <summary>The flag's name in earlier versions of Mesos.</summary>
    public string? OldName { get; init; }

    public bool IsBoolean { get; init; }

    /// <summary>The values of a refused flag that ask for what we do anyway.</summary>
    public IReadOnlyList<string> Harmless { get; init; } = [];

    /// <summary>A definition that lets the parser read a flag which the program lacks.</summary>
    public Flag ToPlaceholder() => IsBoolean ? Flag.Bool(Name, false, Reason) : Flag.Text(Name, Reason);

    public bool Refuses(string value) => Support == FlagSupport.Refused && value.Trim() switch
    {
        "" or "1" when IsBoolean => !Harmless.Contains("true"),
        "0" when IsBoolean => !Harmless.Contains("false"),
        "" => false,
        var text => !Harmless.Contains(text, StringComparer.OrdinalIgnoreCase),
    };
}
