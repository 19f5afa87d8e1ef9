using System.Reflection;
using System.Text.Json;

namespace MesosOrleans.Http;

/// <summary>What of a repository a program was built from, as the documents say it; each null if the build did not know it.</summary>
/// <param name="Branch">As git has it: <c>refs/heads/main</c>.</param>
/// <param name="Sha">The commit.</param>
/// <param name="Tag">Of the commit itself.</param>
public sealed record GitOrigin(string? Branch = null, string? Sha = null, string? Tag = null)
{
    /// <summary>What the project's build wrote into an assembly.</summary>
    public static GitOrigin Of(Assembly assembly)
    {
        ArgumentNullException.ThrowIfNull(assembly);
        var known = assembly.GetCustomAttributes<AssemblyMetadataAttribute>().ToLookup(one => one.Key, one => one.Value);
        return new GitOrigin(
            known["GitBranch"].FirstOrDefault(), ShaOf(assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? ""), known["GitTag"].FirstOrDefault());
    }

    /// <summary>Writes what is known into a document: <c>git_branch</c>, <c>git_sha</c>, <c>git_tag</c>.</summary>
    public void Write(Utf8JsonWriter json)
    {
        ArgumentNullException.ThrowIfNull(json);
        foreach (var (name, value) in (ReadOnlySpan<(string, string?)>)[("git_branch", Branch), ("git_sha", Sha), ("git_tag", Tag)])
        {
            if (value is not null)
            {
                json.WriteString(name, value);
            }
        }
    }

    /// <summary>Of <c>0.1.0+COMMIT</c>.</summary>
    internal static string? ShaOf(string version)
    {
        var commit = version[(version.LastIndexOf('+') + 1)..];
        return commit.Length is >= 7 and <= 64 && commit.Length < version.Length && commit.All(char.IsAsciiHexDigitLower) ? commit : null;
    }
}
