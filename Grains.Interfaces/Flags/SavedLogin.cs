using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Hosting;

namespace MesosOrleans.Flags;

/// <summary>The saved logins, one for each cluster. The current one is in <c>login</c>, and the others are below <c>logins</c>.</summary>
internal static class SavedLogin
{
    private static SecurityFolder Current => SavedSettings.Login;

    private static string OthersRoot => Current.Root + "s";

    /// <summary>The current login comes first.</summary>
    public static IEnumerable<SecurityFolder> All()
    {
        if (Current.IsComplete) yield return Current;

        var others = Directory.Exists(OthersRoot) ? Directory.GetDirectories(OthersRoot) : [];
        foreach (var login in others.Order(StringComparer.Ordinal).Select(path => new SecurityFolder(path)))
        {
            if (login.IsComplete) yield return login;
        }
    }

    /// <summary>A damaged login has no address, so that a new one can replace it.</summary>
    public static string MastersOf(SecurityFolder login)
    {
        try
        {
            return login.ReadSettings().GetValueOrDefault("master", "");
        }
        catch (Exception e) when (e is FlagException or FormatException or IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    public static string? UserOf(SecurityFolder login)
    {
        try
        {
            return JsonNode.Parse(PrivateFile.ReadOrNull(login.Credential) ?? "{}")?["principal"]?.ToString();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Whether a user comes from single sign-on, and so gets a new secret by logging in again.</summary>
    public static bool IsOfProvider(string? user) => user?.StartsWith("sso/", StringComparison.Ordinal) == true;

    /// <summary>Whether the login has every address of the list.</summary>
    public static bool HasAddress(SecurityFolder login, string masters) => !Addresses(masters).Except(Addresses(MastersOf(login))).Any();

    /// <summary>Makes a new login the current one. Returns what to tell the user.</summary>
    public static string Save(string masters, string? authorities, Credential? login)
    {
        var draft = new SecurityFolder(Current.Root + ".new");
        Delete(draft);
        if (authorities is not null) PrivateFile.Write(draft.Authority, authorities);
        if (login is not null) draft.WriteCredential(login);
        draft.WriteSettings([new("master", masters)]);

        var text = $"You are logged in to {masters} as {login?.Principal ?? "nobody"}. The login is in {Current.Root}.";
        var outdated = All().Where(saved => Addresses(MastersOf(saved)).Intersect(Addresses(masters)).Any()).ToList();
        if (MastersOf(Current) == "") outdated.Add(Current);
        foreach (var saved in outdated) text += Replace(saved, draft);

        if (Current.IsComplete) text += $"\nYour login to {MastersOf(Current)} is kept; 'mesos cluster use' returns to it.";
        MakeCurrent(draft);
        return text + Overrides();
    }

    public static void MakeCurrent(SecurityFolder login)
    {
        if (login == Current) return;

        if (Current.IsComplete)
        {
            Directory.CreateDirectory(OthersRoot);
            Directory.Move(Current.Root, Path.Combine(OthersRoot, Stamp()));
        }

        Delete(Current);
        Directory.Move(login.Root, Current.Root);
    }

    public static void Delete(SecurityFolder login)
    {
        if (Directory.Exists(login.Root)) Directory.Delete(login.Root, recursive: true);
    }

    /// <summary>A line for each variable and setting that keeps commands from using the current login.</summary>
    public static string Overrides()
    {
        var text = "";
        var settings = File.Exists(ProgramFlags.UserSettings) ? ProgramFlags.ReadSettings(AgentFlags.Set, ProgramFlags.UserSettings) : [];
        foreach (var flag in (Flag[])[AgentFlags.Master, SecurityFlags.Credential, TlsFlags.Authority])
        {
            if (Environment.GetEnvironmentVariable(flag.Variable) is not null) text += $"\n{flag.Variable} overrides the login; unset it.";
            if (settings.ContainsKey(flag.Name)) text += $"\nA setting overrides the login; run 'mesos config --unset {flag.Name}'.";
        }

        return text;
    }

    /// <summary>The former credential may be the only copy of its secret, so another one is put aside and not deleted.</summary>
    private static string Replace(SecurityFolder former, SecurityFolder draft)
    {
        var credential = PrivateFile.ReadOrNull(former.Credential);
        if (credential is null || credential == PrivateFile.ReadOrNull(draft.Credential) || IsOfProvider(UserOf(former)))
        {
            Delete(former);
            return "";
        }

        var kept = $"{Current.Root}.{Stamp()}";
        Directory.Move(former.Root, kept);
        return $"\nYour previous login has moved to {kept}.";
    }

    private static string Stamp() => $"{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss-ffffff}";

    private static IEnumerable<string> Addresses(string list) => list.Split(',').Select(one => one.Split("://")[^1].Trim(' ', '/'));
}
