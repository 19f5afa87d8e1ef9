using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Helpers;

/// <summary>
/// Makes a backup's command fail if any part of a pipe fails. Otherwise <c>missing | gzip</c> would count as a good dump.
/// </summary>
internal static class HookCommand
{
    /// <summary>Debian's sh lacks <c>pipefail</c>, but Debian has bash. Without either, a command with a pipe is refused.</summary>
    private const string Script = """
        if (set -o pipefail) 2> /dev/null; then set -o pipefail; eval "$1"
        elif command -v bash > /dev/null; then exec bash -o pipefail -c "$1"
        elif [ "$2" = pipe ]; then echo 'the shell cannot tell whether a pipe fails: write to a file instead, or install bash' >&2; exit 2
        else eval "$1"
        fi
        """;

    public static CommandInfo Of(string command)
    {
        var hasPipe = command.Replace("||", "", StringComparison.Ordinal).Contains('|');
        return new() { Shell = false, Value = "/bin/sh", Arguments = ["sh", "-c", Script, "sh", command, hasPipe ? "pipe" : ""] };
    }
}
