using System.Runtime.InteropServices;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// Starts the command: own session, no input, output appended to its files, default signals, the launcher's directory.
/// </summary>
internal static unsafe class Command
{
    private static byte* _environment;
    private static int _environmentLength;

    /// <summary>Starts the command, or what prepares its namespaces from within and then starts it.</summary>
    /// <returns>The process ID, or 0 with the error number and what could not be done.</returns>
    public static int Start(LauncherArguments arguments, byte** environment, Outputs outputs, out int errno, out string failure)
    {
        if (arguments.IsExec) return Start(arguments, environment, 0, 1, 2, out errno, out failure);
        failure = "";
        var stdin = arguments.HasInput ? InputPipe.OpenToRead(".") : OpenFor("/dev/null", 0, ref failure);
        if (stdin < 0 && arguments.HasInput) failure = "cannot open " + InputPipe.Name;
        var stdout = OpenFor(arguments.Stdout, Native.WriteOnly | Native.Create | Native.Append | Native.NoFollow, ref failure);
        var stderr = OpenFor(arguments.Stderr, Native.WriteOnly | Native.Create | Native.Append | Native.NoFollow, ref failure);
        if (failure.Length > 0)
        {
            errno = Native.Errno;
            return 0;
        }

        LogRecord.Begin(Descriptors.CurrentDirectory, arguments.Stdout);
        LogRecord.Begin(Descriptors.CurrentDirectory, arguments.Stderr);
        if (arguments.Rotation is { } rotation)
        {
            Native.close(stdout);
            Native.close(stderr);
            stdout = outputs.Add(arguments.Stdout, rotation.Stdout);
            stderr = outputs.Add(arguments.Stderr, rotation.Stderr);
        }

        var pid = Start(arguments, environment, stdin, stdout, stderr, out errno, out failure);
        Native.close(stdin);
        Native.close(stdout);
        Native.close(stderr);
        return pid;
    }

    private static int Start(
        LauncherArguments arguments, byte** environment, int stdin, int stdout, int stderr, out int errno, out string failure) =>
        arguments.HasInside
            ? Inside.Start(stdin, stdout, stderr, arguments, out errno, out failure)
            : Spawn(Strings(arguments.Command), environment, [stdin, stdout, stderr], arguments, out errno, out failure);

    /// <summary>The descriptors become 0, 1, 2, …; nothing else is inherited. With arguments it runs as their user.</summary>
    public static int Spawn(
        byte** argv, byte** environment, ReadOnlySpan<int> descriptors, LauncherArguments? user, out int errno, out string failure,
        int openedHelper = -1)
    {
        failure = user is null ? "" : Account.Take(user);
        errno = failure.Length > 0 ? Native.Errno : 0;
        var helper = user is null ? -1 : OpenHiddenHelper(user, argv, descriptors.Length, openedHelper);
        var options = new SpawnOptions
        {
            Descriptors = helper >= 0 ? [.. descriptors, helper] : descriptors,
            Terminal = user?.Terminal,
            Directory = user?.Directory,
            SearchesPath = true,
            ResetsIds = true,
        };
        UsePathOf(environment);
        var pid = 0;
        if (errno == 0)
        {
            var program = argv[0];
            if (user?.Argv0 is { } name) argv[0] = (byte*)Marshal.StringToCoTaskMemUTF8(name);
            errno = ProcessSpawner.Start(program, argv, environment, options, out pid);
            if (errno != 0) failure = "cannot start " + Marshal.PtrToStringUTF8((nint)program);
        }

        if (helper >= 0) Native.close(helper);
        if (user is not null) Account.GiveBack();
        return errno == 0 ? pid : 0;
    }

    /// <summary>Makes the command start its helper through a descriptor, if the real user cannot reach it. Otherwise returns -1.</summary>
    private static int OpenHiddenHelper(LauncherArguments arguments, byte** argv, int inheritedAs, int opened)
    {
        const int executable = 1;
        var word = Array.IndexOf(arguments.Command, arguments.Helper);
        if (word < 0 || Native.access(argv[word], executable) == 0) return -1;

        var fd = arguments.CoversPaths ? opened : Native.Open(arguments.Command[word], 0);
        if (fd >= 0) argv[word] = Strings(["/proc/self/fd/" + inheritedAs])[0];
        return fd;
    }

    private static int OpenFor(string path, int flags, ref string failure)
    {
        if (failure.Length > 0) return -1;

        // The sandbox's owner may have put a pipe there, which would block the launcher for ever.
        var fd = Native.Open(path, flags | Native.NonBlocking);
        if (fd < 0) failure = "cannot open " + path;
        else Descriptors.SetStatusFlags(fd, flags);
        return fd;
    }

    /// <summary>Whom posix_spawnp looks for, it looks for in our own PATH; the command's counts.</summary>
    private static void UsePathOf(byte** environment)
    {
        fixed (byte* name = "PATH\0"u8) _ = Native.unsetenv(name);
        for (; *environment is not null; environment++)
        {
            if (!new ReadOnlySpan<byte>(*environment, 5).SequenceEqual("PATH="u8)) continue;
            fixed (byte* name = "PATH\0"u8) _ = Native.setenv(name, *environment + 5, 1);
            return;
        }
    }

    public static byte** Strings(ReadOnlySpan<string> strings)
    {
        var pointers = (byte**)NativeMemory.AllocZeroed((nuint)strings.Length + 1, (nuint)sizeof(byte*));
        for (var i = 0; i < strings.Length; i++) pointers[i] = (byte*)Marshal.StringToCoTaskMemUTF8(strings[i]);
        return pointers;
    }

    /// <summary>
    /// The environment byte for byte as the agent gave it, whatever a runtime has made of it since. Each of the command's variables has an
    /// underscore before its name, so that none means anything to this process, which may have more rights than the command;
    /// <paramref name="skip"/> is 1 to take that away. With 0, the result is for the inner process, and has the hidden arguments too.
    /// </summary>
    public static byte** OwnEnvironment(int skip)
    {
        var bytes = ReadEnvironment();
        var pointers = (byte**)NativeMemory.AllocZeroed((nuint)bytes.Count((byte)0) + 1, (nuint)sizeof(byte*));
        for (int start = 0, entry = 0; start < bytes.Length;)
        {
            var isPassed = bytes[start] == '_' || (skip == 0 && HiddenArguments.IsEntry(bytes[start..]));
            if (isPassed) pointers[entry++] = _environment + start + skip;
            start += bytes[start..].IndexOf((byte)0) + 1;
        }

        return pointers;
    }

    /// <summary>The entries that this process was started with, each ended by a zero.</summary>
    public static ReadOnlySpan<byte> ReadEnvironment()
    {
        if (_environment is not null) return new(_environment, _environmentLength);

        nuint capacity = 4096, length = 0;
        var block = (byte*)NativeMemory.Alloc(capacity);
        var fd = Native.Open("/proc/self/environ", 0);
        while (true)
        {
            if (length == capacity) block = (byte*)NativeMemory.Realloc(block, capacity *= 2);
            var count = Native.read(fd, block + length, (nint)(capacity - length));
            if (count <= 0) break;
            length += (nuint)count;
        }

        Native.close(fd);
        _environment = block;
        _environmentLength = (int)length;
        return new(_environment, _environmentLength);
    }
}
