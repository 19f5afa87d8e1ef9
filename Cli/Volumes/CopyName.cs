using System.Globalization;
using MesosOrleans.Cli.Services;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Volumes;

/// <summary>A copy of a service, such as <c>shop/db#0</c>.</summary>
/// <param name="Service">Without a slash at its start.</param>
/// <param name="Number">Null if the text names only the service.</param>
internal sealed record CopyName(string Service, int? Number)
{
    public static CopyName Parse(string text) => text.Split('#') switch
    {
        [var service] => new(service.Trim('/'), null),
        [var service, var digits] when int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) =>
            new(service.Trim('/'), number),
        _ => throw new CliException($"'{text}' is not a copy: expected one such as shop/db#0", ExitCodes.BadUsage),
    };

    /// <summary>A command that reads or replaces data does not guess which copy is meant.</summary>
    public static CopyName ParseWhole(string text) => Parse(text) is { Number: not null } copy
        ? copy
        : throw new CliException($"'{text}' names no copy: add its number, as in {text}#0", ExitCodes.BadUsage);

    public string RouteOf(string kind) => $"volume-operations/{ServiceSession.RouteOf(Service)}/{Number ?? 0}/{kind}";

    public override string ToString() => $"{Service}#{Number ?? 0}";
}
