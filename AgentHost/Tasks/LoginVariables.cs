using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// <c>HOME</c>, <c>USER</c> and <c>LOGNAME</c> for a task of another user than the agent's. The agent's values are removed when the task is
/// planned. The user's are added when a process starts, because looking up an account can block.
/// </summary>
internal static class LoginVariables
{
    public static void Remove(Dictionary<string, string> variables)
    {
        variables.Remove("HOME");
        variables.Remove("USER");
        variables.Remove("LOGNAME");
    }

    /// <summary>Adds the values that the task has not set itself. A null account is the agent's.</summary>
    public static IReadOnlyDictionary<string, string> Add(
        IReadOnlyDictionary<string, string> variables, UserAccount? account, string sandbox)
    {
        if (account is null) return variables;
        var all = new Dictionary<string, string>(variables, StringComparer.Ordinal);

        // Programs keep caches and settings there, and accounts such as nobody have no home.
        all.TryAdd("HOME", Directory.Exists(account.Home) ? account.Home : sandbox);
        all.TryAdd("USER", account.Name);
        all.TryAdd("LOGNAME", account.Name);
        return all;
    }
}
