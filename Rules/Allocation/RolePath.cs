namespace MesosOrleans.Allocation;

/// <summary>Role names as paths: <c>eng/web</c> is a child of <c>eng</c>.</summary>
internal static class RolePath
{
    /// <summary>A role has no more ancestors than this, because a name with thousands of slashes would exhaust memory and stack.</summary>
    public const int MaxAncestors = 32;

    /// <summary>Null for a top-level role.</summary>
    public static string? Parent(string role)
    {
        var end = 0;
        for (var depth = 0; depth < MaxAncestors && end < role.Length && role.IndexOf('/', end + 1) is > 0 and var slash; depth++)
        {
            end = slash;
        }

        return end == 0 ? null : role[..end];
    }

    /// <summary>The role, its parent, and so on.</summary>
    public static IEnumerable<string> Upwards(string role)
    {
        for (var next = role; next is not null; next = Parent(next))
        {
            yield return next;
        }
    }

    /// <summary>The roles and all their ancestors, each once, sorted.</summary>
    public static IEnumerable<string> WithAncestors(IEnumerable<string> roles) =>
        roles.SelectMany(Upwards).Distinct().Order(StringComparer.Ordinal);

    /// <summary>True if the role is <paramref name="top"/> or lies below it.</summary>
    public static bool IsWithin(string role, string top) => role.Length > top.Length
        ? role[top.Length] == '/' && role.StartsWith(top, StringComparison.Ordinal)
        : role == top;
}
