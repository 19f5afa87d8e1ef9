using System.Collections.Immutable;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>What <c>docker run</c> takes with <c>--env-file</c>: a variable a line; lines that are empty or begin with <c>#</c> are passed over.</summary>
internal static class EnvironmentText
{
    /// <exception cref="FormatException">A line is no variable; the message has its number, and nothing of what may be a secret.</exception>
    public static ImmutableSortedDictionary<string, string> Parse(string text)
    {
        var variables = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var lineEnd = text.Contains('\n', StringComparison.Ordinal) ? '\n' : '\r';
        foreach (var (number, line) in text.Split(lineEnd).Select(line => line.TrimStart().TrimEnd('\r')).Index())
        {
            if (line.Length == 0 || line[0] == '#') continue;
            if (line.Split('=', 2) is not [{ Length: > 0 } name, var value]) throw new FormatException($"expected NAME=VALUE in line {number + 1}");
            variables[name] = value;
        }

        return variables.ToImmutable();
    }
}
