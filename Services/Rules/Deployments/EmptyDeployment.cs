using System.Globalization;

namespace MesosOrleans.Services;

/// <summary>The deployment of a change that changes nothing. Its ID holds its time, so it can be looked up without a record.</summary>
internal static class EmptyDeployment
{
    private const string Prefix = "00000000-0000-8000-8000-";

    public static Deployment At(DateTimeOffset time) =>
        new() { Id = $"{Prefix}{time.ToUnixTimeMilliseconds():x12}", Version = time, State = DeploymentState.Succeeded, EndedAt = time };

    public static Deployment? Find(string id) => id.StartsWith(Prefix, StringComparison.Ordinal)
        && long.TryParse(id.AsSpan(Prefix.Length), NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var ms)
        && ms is > 0 and < 1L << 47
            ? At(DateTimeOffset.FromUnixTimeMilliseconds(ms))
            : null;
}
