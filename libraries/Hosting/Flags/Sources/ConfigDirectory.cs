namespace MesosOrleans.Flags;

/// <summary>
/// Reads a directory as the <c>mesos-init-wrapper</c> of Mesos's packages does. The file <c>NAME</c> holds a flag's value, <c>?NAME</c>
/// and <c>?no-NAME</c> set a boolean, and <c>attributes/</c> and <c>resources/</c> have a file for each entry.
/// </summary>
internal static class ConfigDirectory
{
    /// <exception cref="FlagException">A file cannot be read, names no flag, or repeats one.</exception>
    public static List<GivenFlag> Read(FlagSet set, string directory, Func<string, string> readFile, List<string> warnings)
    {
        var given = new List<GivenFlag>();
        try
        {
            foreach (var path in Entries(directory, warnings))
            {
                if (ArgumentOf(path, readFile, warnings) is not { } argument)
                {
                    continue;
                }

                var one = Parse(set, path, argument);
                given.Add(given.Find(other => other.Flag.Key == one.Flag.Key) is { } first
                    ? throw new FlagException($"{first.Origin} and {one.Origin} both set --{one.Flag.Name}: keep one of them")
                    : one);
            }
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new FlagException($"cannot read --config_dir={directory}: {problem.Message}", problem);
        }

        return given;
    }

    private static string? ArgumentOf(string path, Func<string, string> readFile, List<string> warnings)
    {
        var name = Path.GetFileName(path);
        var isDirectory = Directory.Exists(path);
        if (isDirectory && name is "attributes" or "resources")
        {
            var entries = Entries(path, warnings).Select(file => (Name: Path.GetFileName(file), Value: Value(file)))
                .Where(entry => entry.Value.Length > 0).Select(entry => $"{entry.Name}:{entry.Value}").ToList();
            return entries.Count == 0 ? null : $"--{name}={string.Join(';', entries)}";
        }

        // ?no-logger is an option of the wrapper script.
        if (isDirectory || name == "?no-logger")
        {
            warnings.Add($"{path} has no effect: it is not a flag");
            return null;
        }

        return name[0] == '?' ? $"--{name[1..]}" : $"--{name}={Value(path)}";

        string Value(string file) => CommentedText.FlagValue(readFile(file)).Trim();
    }

    private static GivenFlag Parse(FlagSet set, string path, string argument)
    {
        try
        {
            return CommandLine.Read(set, [argument]).Given.SingleOrDefault() is { Flag.IsCommandLineOnly: false } one
                && one.Flag != ProcessFlags.ConfigDir
                    ? one with { Source = FlagSource.ConfigDirectory, Origin = $"the file {path}" }
                    : throw new FlagException("this flag cannot be set by a file");
        }
        catch (FlagException problem)
        {
            throw new FlagException($"{path}: {problem.Message}", problem);
        }
    }

    private static IEnumerable<string> Entries(string directory, List<string> warnings)
    {
        var visible = Directory.GetFileSystemEntries(directory).Where(path => Path.GetFileName(path)[0] != '.');
        foreach (var path in visible.Order(StringComparer.Ordinal))
        {
            if (path.EndsWith('~') || Path.GetExtension(path) is ".bak" or ".dpkg-dist" or ".dpkg-old" or ".rpmnew" or ".rpmsave")
            {
                warnings.Add($"{path} has no effect: it is a backup file");
            }
            else
            {
                yield return path;
            }
        }
    }
}
