using MesosOrleans.Authentication;
using MesosOrleans.Hosting;

namespace MesosOrleans.Flags;

/// <summary>Replaces the login that commands use.</summary>
internal static class SavedLogin
{
    /// <summary>Returns what to tell the user.</summary>
    public static string Save(string masters, string? authorities, Credential? login)
    {
        var folder = SavedSettings.Login;
        var draft = new SecurityFolder(folder.Root + ".new");
        if (Directory.Exists(draft.Root)) Directory.Delete(draft.Root, recursive: true);
        if (authorities is not null) PrivateFile.Write(draft.Authority, authorities);
        if (login is not null) draft.WriteCredential(login);
        draft.WriteSettings([new("master", masters)]);

        // The former credential may be the only copy of its secret.
        var text = $"You are logged in to {masters} as {login?.Principal ?? "nobody"}. The login is in {folder.Root}.";
        if (PrivateFile.ReadOrNull(folder.Credential) is { } former && former != PrivateFile.ReadOrNull(draft.Credential))
        {
            var kept = $"{folder.Root}.{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss-fff}";
            Directory.Move(folder.Root, kept);
            text += $"\nYour previous login has moved to {kept}.";
        }

        if (Directory.Exists(folder.Root)) Directory.Delete(folder.Root, recursive: true);
        Directory.Move(draft.Root, folder.Root);
        var settings = File.Exists(ProgramFlags.UserSettings) ? ProgramFlags.ReadSettings(AgentFlags.Set, ProgramFlags.UserSettings) : [];
        foreach (var flag in (Flag[])[AgentFlags.Master, SecurityFlags.Credential, TlsFlags.Authority])
        {
            if (Environment.GetEnvironmentVariable(flag.Variable) is not null) text += $"\n{flag.Variable} overrides the login; unset it.";
            if (settings.ContainsKey(flag.Name)) text += $"\nA setting overrides the login; run 'mesos config --unset {flag.Name}'.";
        }

        return text;
    }
}
