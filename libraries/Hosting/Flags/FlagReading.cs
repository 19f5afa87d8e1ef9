namespace MesosOrleans.Flags;

/// <summary>From texts to values: fetches files, converts, and sees to what is required.</summary>
internal static class FlagReading
{
    private const string FilePrefix = "file://";

    /// <exception cref="FlagException">A value that cannot be read.</exception>
    public static FlagValues Values(
        FlagSet set, IEnumerable<GivenFlag> given, IReadOnlyList<string> positional, Func<string, string>? readFile,
        IReadOnlyDictionary<string, string?> environment)
    {
        var values = set.Flags.ToDictionary(
            flag => flag.Key,
            flag => new FlagValue(flag, flag.DefaultText, flag.DefaultText, flag.DefaultValue, FlagSource.Default));
        FlagException? missingToken = null;
        foreach (var one in given)
        {
            string? text = null;
            try
            {
                text = TextOf(set, one, readFile);
                values[one.Flag.Key] = new FlagValue(one.Flag, one.Raw, text, Convert(one, text), one.Source);
            }
            catch (FlagException problem) when (one.Flag.IsOnlyForJoin && IsMissing(text, problem))
            {
                values[one.Flag.Key] = new FlagValue(one.Flag, one.Raw, null, null, one.Source);
                missingToken = problem;
            }
        }

        var warnings = ApplyImplications(values);
        return new FlagValues(set, values, positional) { Environment = environment, Warnings = [.. warnings], MissingToken = missingToken };
    }

    private static string TextOf(FlagSet set, GivenFlag one, Func<string, string>? readFile)
    {
        if (!one.Raw.StartsWith(FilePrefix, StringComparison.Ordinal)) return one.Raw;

        return one.Flag.IsPath ? one.Raw[FilePrefix.Length..] : FromFile(set, one, readFile);
    }

    private static bool IsMissing(string? text, FlagException problem) =>
        text is null ? problem.InnerException is FileNotFoundException or DirectoryNotFoundException : string.IsNullOrWhiteSpace(text);

    // These flags switch authentication on, so true wins over false whatever their sources. Returns a warning for each overruled false.
    private static List<string> ApplyImplications(Dictionary<string, FlagValue> values)
    {
        var warnings = new List<string>();
        foreach (var group in values.Values.Where(one => one.Source != FlagSource.Default).ToLookup(one => one.Flag.Implied ?? one.Flag))
        {
            if (group.FirstOrDefault(value => value.Value is true) is not { } enabled || !values.ContainsKey(group.Key.Key))
            {
                continue;
            }

            values[group.Key.Key] = enabled with { Flag = group.Key };
            foreach (var overruled in group.Where(value => value.Value is false))
            {
                values[overruled.Flag.Key] = enabled with { Flag = overruled.Flag };
                warnings.Add($"--{overruled.Flag.Name}=false has no effect, because --{enabled.Flag.Name} switches it on too");
            }
        }

        return warnings;
    }

    /// <exception cref="FlagException">A required flag is missing, or values do not go together.</exception>
    public static void Demand(FlagSet set, FlagValues values)
    {
        if (set.Flags.FirstOrDefault(flag => flag.IsRequired && !values.IsGiven(flag)) is { } missing)
        {
            throw new FlagException($"--{missing.Name} is required: {missing.Expectation}");
        }

        foreach (var rule in set.Rules)
        {
            if (rule(values) is { } problem)
            {
                throw new FlagException(problem);
            }
        }
    }

    private static object? Convert(GivenFlag one, string text)
    {
        try
        {
            return one.Flag.Convert(text);
        }
        catch (FormatException problem)
        {
            var origin = one.Source == FlagSource.CommandLine ? one.Origin : $"--{one.Flag.Name} (from {one.Origin})";
            throw one.Flag.IsSecret && problem is not RedactedFormatException
                ? new FlagException($"bad value for {origin}: expected {one.Flag.Expectation}")
                : new FlagException($"bad value for {origin}: {problem.Message}", problem);
        }
    }

    private static string FromFile(FlagSet set, GivenFlag one, Func<string, string>? readFile)
    {
        var path = one.Raw[FilePrefix.Length..];
        if (path.Length == 0)
        {
            throw new FlagException($"{one.Origin}={one.Raw} names no file: expected file://PATH, for example file:///etc/mesos/master");
        }

        if (readFile is null)
        {
            throw new FlagException($"{one.Origin}={one.Raw}: a file cannot be read here; give the value itself");
        }

        try
        {
            // Other programs use these flags through the SDK, and may rely on getting the whole file.
            var isVerbatim = one.Flag.IsVerbatim || !set.Name.StartsWith("mesos ", StringComparison.Ordinal);
            var content = isVerbatim ? readFile(path) : CommentedText.FlagValue(readFile(path));
            return content.EndsWith("\r\n", StringComparison.Ordinal) ? content[..^2] : content.EndsWith('\n') ? content[..^1] : content;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new FlagException($"{one.Origin}={one.Raw}: cannot read the file {path}: {problem.Message}", problem);
        }
    }
}
