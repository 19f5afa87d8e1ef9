using System.Collections.Immutable;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Operators;

[Message]
internal sealed record UpdateQuotaCall
{
    [Id(1)]
    public bool Force { get; init; }

    [Id(2)]
    public ImmutableArray<QuotaConfig> QuotaConfigs { get; init; } = [];
}

[Message]
internal sealed record QuotaConfig([property: Id(1)] string Role)
{
    [Id(2), Wire(IsMap = true)]
    public ImmutableArray<QuotaEntry> Guarantees { get; init; } = [];

    [Id(3), Wire(IsMap = true)]
    public ImmutableArray<QuotaEntry> Limits { get; init; } = [];
}

[Message]
internal sealed record QuotaEntry([property: Id(1)] string Key, [property: Id(2)] QuotaAmount Value);

[Message]
internal sealed record QuotaAmount([property: Id(1)] double Value);

[Message]
internal sealed record SetQuotaCall([property: Id(1)] QuotaRequest QuotaRequest);

/// <summary>The older form of a quota, whose guarantee is also its limit.</summary>
[Message]
internal sealed record QuotaRequest
{
    [Id(1)]
    public bool Force { get; init; }

    [Id(2)]
    public string? Role { get; init; }

    /// <summary>As sent, because <see cref="Resources"/> would hide repeated names and zeros.</summary>
    [Id(3)]
    public ImmutableArray<ResourceMessage> Guarantee { get; init; } = [];
}

[Message]
internal sealed record RemoveQuotaCall([property: Id(1)] string Role);

[Message]
internal sealed record QuotaPart([property: Id(1)] QuotaStatus Status);

[Message]
internal sealed record QuotaStatus
{
    [Id(1)]
    public ImmutableArray<QuotaInfo> Infos { get; init; } = [];

    [Id(2)]
    public ImmutableArray<QuotaConfig> Configs { get; init; } = [];
}

[Message]
internal sealed record QuotaInfo([property: Id(1)] string? Role)
{
    [Id(3)]
    public Resources Guarantee { get; init; } = Resources.Empty;
}
