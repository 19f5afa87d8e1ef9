using System.Text.RegularExpressions;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Architecture;

/// <summary>
/// The SDK holds its public types, Orleans contracts, and what those use. The test compares names in the sources, because a compiled
/// assembly keeps no trace of the constants that it uses. A member with the name of a type therefore counts as a use of that type.
/// </summary>
public sealed partial class SdkContentTests
{
    [Fact]
    public void The_SDK_has_no_file_that_only_our_programs_use()
    {
        var unused = Directory.GetFiles(Path.Combine(Repository.Root, "Grains.Interfaces"), "*.cs", SearchOption.AllDirectories)
            .Select(Read).ToHashSet();
        var needed = new Queue<SourceFile>(unused.Where(file => file.IsContract));
        unused.ExceptWith(needed);

        while (needed.TryDequeue(out var user))
        {
            foreach (var used in unused.Where(file => file.Declared.Overlaps(user.Words)).ToList())
            {
                unused.Remove(used);
                needed.Enqueue(used);
            }
        }

        var paths = string.Join('\n', unused.Select(file => file.Path));
        Assert.True(unused.Count == 0, $"Move these files to their one user, or to libraries/Shared:\n{paths}");
    }

    private static SourceFile Read(string path)
    {
        var code = Comment().Replace(File.ReadAllText(path), "");
        var declared = Declaration().Matches(code).Select(match => match.Groups["name"].Value).ToHashSet();
        var words = Word().Matches(code).Select(match => match.Value).ToHashSet();
        return new SourceFile(path, Contract().IsMatch(code), declared, words);
    }

    [GeneratedRegex(@"^\s*//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    /// <summary>A top-level type, or an extension method, whose callers do not name its class.</summary>
    [GeneratedRegex(@"^internal [a-z ]+ (?<name>[A-Z]\w*)|(?<name>\w+)(<[\w, ]+>)?\(\s*this ", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    /// <summary>An enum counts, because Orleans names it on the wire by its assembly.</summary>
    [GeneratedRegex(@"^public |^internal enum |^\[(assembly:|.*\b(GenerateSerializer|Alias|RegisterSerializer)\b)", RegexOptions.Multiline)]
    private static partial Regex Contract();

    [GeneratedRegex(@"\w+")]
    private static partial Regex Word();

    private sealed record SourceFile(string Path, bool IsContract, HashSet<string> Declared, HashSet<string> Words);
}
