namespace MesosOrleans.Protocol;

/// <summary>The rules for a container's mount points, which hold with and without an image.</summary>
internal static class MountPaths
{
    /// <summary>The full path without <c>.</c>, <c>..</c> and needless slashes. A relative path starts at the sandbox.</summary>
    public static string Normalize(string path, string sandbox)
    {
        List<string> names = [];
        foreach (var name in Path.Combine(sandbox, path).Split('/'))
        {
            if (name == ".." && names.Count > 0) names.RemoveAt(names.Count - 1);
            if (name is not ("" or "." or "..")) names.Add(name);
        }

        return "/" + string.Join('/', names);
    }

    /// <summary>Mounts are made in the order of this number, so that none hides another that lies inside it.</summary>
    public static int DepthOf(string fullPath) => Normalize(fullPath, "/").Count(c => c == '/');

    /// <summary>Both paths must be normalized.</summary>
    public static bool IsBelow(string path, string directory) =>
        path != directory && path.StartsWith(directory.TrimEnd('/') + "/", StringComparison.Ordinal);

    /// <summary>Whether a path is relative, and has no <c>..</c> with which it could leave the sandbox.</summary>
    public static bool StaysInSandbox(string path) => !path.StartsWith('/') && !path.Split('/').Contains("..");
}
