using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace MesosOrleans.Http;

/// <summary>When a program was built and of what, as the state documents say it (<c>build_date</c>, <c>build_time</c>, <c>git_sha</c> and the like).</summary>
public static class BuildText
{
    /// <summary>What this was built from.</summary>
    public static GitOrigin Git { get; } = GitOrigin.Of(typeof(BuildText).Assembly);

    /// <summary>The time at which an assembly was written.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "A native program takes the time of its own file.")]
    public static DateTimeOffset BuiltAt(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        return File.GetLastWriteTimeUtc(assembly.Location is { Length: > 0 } path ? path : Environment.ProcessPath!);
    }

    /// <summary><c>2026-11-23 00:58:18</c>, in UTC.</summary>
    public static string Date(DateTimeOffset builtAt) => builtAt.ToUniversalTime().ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
}
