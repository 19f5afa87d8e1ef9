namespace MesosOrleans.Services;

internal static class Seconds
{
    private const double Century = 100 * 365.0 * 24 * 3600;

    /// <summary>A duration from a definition, limited so that adding it to a date cannot overflow.</summary>
    public static TimeSpan Of(double seconds) => TimeSpan.FromSeconds(seconds > 0 ? Math.Min(seconds, Century) : 0);
}
