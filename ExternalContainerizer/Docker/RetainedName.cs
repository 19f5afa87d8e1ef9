using System.Globalization;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>Marks a destroyed container that is kept for inspection. The mark is in the name, because labels cannot change.</summary>
internal static class RetainedName
{
    private const string Prefix = "ended";

    public static string Of(string name, DateTimeOffset until) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}-{until.ToUnixTimeSeconds()}-{name}");

    /// <summary>When the container may be removed, in seconds since 1970; null if it is not retained.</summary>
    public static long? ExpiryOf(ContainerEntry container) => container.Names?.Max(name =>
        name.Split('-') is ["/" + Prefix, var text, ..] && long.TryParse(text, CultureInfo.InvariantCulture, out var seconds)
            ? seconds
            : (long?)null);
}
