namespace MesosOrleans.Launcher;

/// <summary>Which processes /proc names. Of one that is gone the lists are empty.</summary>
internal static unsafe class ProcessLists
{
    private const int NameOffset = 19; // of d_name in struct dirent, on every 64-bit Linux

    /// <summary>Of the machine, or of its namespace.</summary>
    public static List<int> All() => Entries("/proc");

    /// <summary>False: this kernel was built without the lists that <see cref="ChildrenOf"/> reads.</summary>
    public static bool NamesChildren(int self)
    {
        var fd = OpenChildren(self, self);
        if (fd >= 0) Native.close(fd);
        return fd >= 0;
    }

    /// <summary>Of all its threads: each has a list of its own.</summary>
    public static List<int> ChildrenOf(int pid)
    {
        const int size = 4096;
        var buffer = stackalloc byte[size];
        var children = new List<int>();
        foreach (var thread in Entries("/proc/" + pid + "/task"))
        {
            var (fd, number) = (OpenChildren(pid, thread), 0);
            if (fd < 0) continue;
            for (var count = Native.read(fd, buffer, size); count > 0; count = Native.read(fd, buffer, size))
            {
                // A space follows each number.
                foreach (var letter in new ReadOnlySpan<byte>(buffer, (int)count))
                {
                    if (IsDigit(letter)) number = number * 10 + (letter - '0');
                    else if (number > 0) children.Add(number);
                    if (!IsDigit(letter)) number = 0;
                }
            }

            Native.close(fd);
        }

        return children;
    }

    private static int OpenChildren(int pid, int thread) => Native.Open("/proc/" + pid + "/task/" + thread + "/children", 0);

    /// <summary>Those whose names are numbers.</summary>
    private static List<int> Entries(string path)
    {
        var numbers = new List<int>();
        nint directory;
        fixed (byte* name = System.Text.Encoding.UTF8.GetBytes(path + "\0")) directory = Native.opendir(name);
        if (directory == 0) return numbers;
        for (var entry = Native.readdir(directory); entry is not null; entry = Native.readdir(directory))
            if (Number(entry + NameOffset) is > 0 and var number) numbers.Add(number);
        Native.closedir(directory);
        return numbers;
    }

    private static int Number(byte* text)
    {
        var number = 0;
        for (; IsDigit(*text); text++) number = number * 10 + (*text - '0');
        return *text == 0 ? number : 0;
    }

    private static bool IsDigit(byte letter) => letter is >= (byte)'0' and <= (byte)'9';
}
