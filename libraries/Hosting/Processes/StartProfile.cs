using System.Reflection;
using System.Runtime;

namespace MesosOrleans.Hosting;

/// <summary>
/// Lets a program start sooner: a thread of its own loads and compiles what a run before it needed, in that order, while the program comes to it
/// (<see cref="ProfileOptimization"/>). What that was lies in files <c>*.profile</c> beside the program, which <c>deploy/ahead/record.sh</c> makes for each build.
/// Without them, with those of another build or another .NET, or without Linux's <c>/proc</c>, the program starts as it would.
/// </summary>
public static class StartProfile
{
    /// <summary>The variable with a directory, in which the program leaves new ones, the last when it is told to end. They are in a folder that is named after the program's assembly.</summary>
    public const string Variable = "MESOS_RECORD_START";

    private static string? _record;
    private static bool _serves;

    /// <summary>To be called once, where the start begins: early in <c>Main</c>.</summary>
    public static void Begin()
    {
        _record = Environment.GetEnvironmentVariable(Variable);
        // Programs that this one starts are not concerned.
        Environment.SetEnvironmentVariable(Variable, null);
        ProfileOptimization.SetProfileRoot("/");
        Play("start.profile", () => { })?.Join();
    }

    /// <summary>
    /// The program serves: with the first call of this, what its first callers need is prepared, or from then on recorded. That is a profile apart: one holds 16,384 methods, of which a silo's start alone takes most.
    /// </summary>
    /// <param name="giveWay">Makes the thread that calls it, and those that it starts, give way to others: callers may be there already.</param>
    public static void Serve(Action giveWay)
    {
        if (!Interlocked.Exchange(ref _serves, true))
        {
            _ = Play("serve.profile", giveWay);
        }
    }

    /// <summary>What the program needs from now on, as for its end, is not worth preparing.</summary>
    public static void End()
    {
        _serves = true;
        ProfileOptimization.StartProfile(null);
    }

    /// <summary>Answers the thread that hands the profile to .NET, if one is needed.</summary>
    private static Thread? Play(string name, Action first)
    {
        var file = new FileInfo(Path.Combine(AppContext.BaseDirectory, name));
        if (_record is not null)
        {
            var next = Path.Combine(Directory.CreateDirectory(Path.Combine(_record, Assembly.GetEntryAssembly()!.GetName().Name!)).FullName, name);
            if (file.Exists)
            {
                file.CopyTo(next);
            }

            ProfileOptimization.StartProfile(next);
        }
        else if (file.Exists)
        {
            var reader = new Thread(() =>
            {
                first();
                PlayOnly(file);
            });
            reader.Start();
            return reader;
        }

        return null;
    }

    /// <summary>
    /// .NET reads the file at once, and at the profile's end writes all that this run did to the same path. So it is given one that is gone with this thread (proc_pid_root(5)).
    /// That of a temporary copy would not do: once the copy is removed, any user could put a link there, and have an agent overwrite any file.
    /// </summary>
    private static void PlayOnly(FileInfo file)
    {
        if (new DirectoryInfo("/proc/thread-self").LinkTarget is { } thread)
        {
            ProfileOptimization.StartProfile($"proc/{thread}/root{file.FullName}");
        }
    }
}
