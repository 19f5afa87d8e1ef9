using System.Collections.Immutable;

namespace MesosOrleans.Flags;

internal static class OwnerFlags
{
    private static readonly FlagKind<ImmutableArray<string>> Users =
        new("USERS", "names or IDs of Unix users with commas, for example ada,prometheus", text => [.. CommentedText.Items(text)]);

    public static readonly Flag<ImmutableArray<string>?> LocalUsers = Flag.OptionalValue("local_users", Users,
        "Unix users of this machine who are trusted without a login, besides root and this program's own user. They get all rights.");
}
