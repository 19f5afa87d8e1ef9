using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using MesosOrleans.Generics;

/// <summary>.NET runs this before a program's own <c>Main</c> (<c>DOTNET_STARTUP_HOOKS</c>, which fixes the names). It records into the directory that <c>MESOS_RECORD_GENERICS</c> names, a file for each process.</summary>
[SuppressMessage("Design", "CA1050:Declare types in namespaces", Justification = "The name is given.")]
internal static class StartupHook
{
    /// <summary>Events reach a listener a little later than they happen.</summary>
    private static readonly TimeSpan LastEvents = TimeSpan.FromMilliseconds(500);

    public static void Initialize()
    {
        if (Environment.GetEnvironmentVariable("MESOS_RECORD_GENERICS") is { } directory)
        {
            var recorder = new CompiledMethods(Path.Combine(directory, $"{Assembly.GetEntryAssembly()!.GetName().Name}.{Environment.ProcessId}.txt"));
            AppDomain.CurrentDomain.ProcessExit += (_, _) =>
            {
                Thread.Sleep(LastEvents);
                recorder.Dispose();
            };
        }
    }
}
