using System.ComponentModel;
using System.Diagnostics;
using MesosOrleans.Hosting;

namespace MesosOrleans.Flags;

/// <summary>Turns <c>--ip_discovery_command</c> into <c>--ip</c>, so that the rules about the address apply to its output too.</summary>
internal static class IpDiscovery
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    /// <param name="command">The shell command.</param>
    /// <param name="given">The flags that were given, the strongest source first. Receives <c>--ip</c>.</param>
    /// <param name="warnings">Receives a line if one of the two flags overrides the other.</param>
    /// <exception cref="FlagException">The command fails, or one source gives both flags.</exception>
    public static void Apply(string command, List<GivenFlag> given, List<string> warnings)
    {
        var both = given.FindAll(one => one.Flag == ProcessFlags.Ip || one.Flag == ProcessFlags.IpDiscoveryCommand);
        var first = both[0];
        if (both.Find(one => one.Flag != first.Flag) is { } second)
        {
            warnings.Add(first.Source == second.Source
                ? throw new FlagException($"{first.Origin} and {second.Origin} both set the address: keep one of them")
                : $"{second.Origin} has no effect, because {first.Origin} sets the address");
        }

        if (first.Flag != ProcessFlags.Ip)
        {
            given.Insert(0, new GivenFlag(ProcessFlags.Ip, Run(command, first.Origin), first.Source, $"the output of {first.Origin}"));
        }
    }

    private static string Run(string command, string origin)
    {
        try
        {
            var start = ChildEnvironment.Downloader.StartInfo("/bin/sh", ["-c", command]);
            start.RedirectStandardInput = true;
            start.RedirectStandardOutput = true;
            using var process = Process.Start(start)!;
            process.StandardInput.Close();
            var output = process.StandardOutput.ReadToEndAsync();
            if (!Task.WhenAll(output, process.WaitForExitAsync()).Wait(Timeout))
            {
                process.Kill(entireProcessTree: true);
                throw new FlagException($"{origin}: '{command}' did not end within {DurationText.Format(Timeout)}");
            }

            return process.ExitCode == 0
                ? output.Result.Trim()
                : throw new FlagException($"{origin}: '{command}' exited with {process.ExitCode}; it must print an address and succeed");
        }
        catch (Win32Exception problem)
        {
            throw new FlagException($"{origin}: cannot run '{command}': {problem.Message}", problem);
        }
    }
}
