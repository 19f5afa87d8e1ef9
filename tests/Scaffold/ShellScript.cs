using System.Diagnostics;

namespace MesosOrleans.Tests.Support;

public static class ShellScript
{
    /// <summary>Another process writes the file. If this one did, a child could inherit it open, and it could not be executed.</summary>
    public static void Write(string directory, string name, string body)
    {
        const string Install = """mkdir -p "$0" && cd "$0" && printf '#!/bin/sh\n%s\n' "$2" >".$1" && chmod +x ".$1" && mv ".$1" "$1" """;
        using var shell = Process.Start("/bin/sh", ["-c", Install, directory, name, body]);
        shell.WaitForExit();
        if (shell.ExitCode != 0)
        {
            throw new IOException($"cannot write {name} in {directory}");
        }
    }
}
