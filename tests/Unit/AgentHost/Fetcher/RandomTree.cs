using MesosOrleans.FileTrees;

namespace MesosOrleans.Tests.Unit.AgentHost.Fetcher;

/// <summary>Fills a directory with every kind of file that an archive can hold.</summary>
/// <param name="random">Decides everything.</param>
/// <param name="isModest">Keeps to short names, ordinary times and no pipes, which the oldest formats need.</param>
internal sealed class RandomTree(Random random, bool isModest)
{
    private static readonly RawName[] Endings =
    [
        .. new[] { "", " a b ", "ä日本😀", "\nline", "\\b", "=*?'\"", ";1", ";", ".", "\r" }.Select(text => RawName.Of(text)),
        RawName.Of([0xE9, 0x80, 0xFF]),
    ];

    private static readonly int[] Sizes = [0, 1, 511, 512, 513, 10_240, 140_000];
    private static readonly int[] Modes = [0x1A4, 0x1ED, 0x100, 0x1FF, 0x1B0];
    private static readonly string[] Targets = ["/bin/sh", "../../../missing", "a/../b", ".", "a//b/"];

    private int _count;

    public void Fill(DirectoryHandle directory, int depth = 2)
    {
        var file = Add(directory, name => Write(directory, name, regions: 0));
        Add(directory, name => Write(directory, name, regions: depth == 0 ? 50 : random.Next(3)));
        var link = Add(directory, name => directory.CreateLink(name, file));
        Add(directory, name => directory.CreateLink(name, RawName.Of(Pick(Targets))));
        Add(directory, name => directory.TryCreateHardLink(name, directory, Pick([file, file, link])));
        Add(directory, name => directory.TryCreateDirectory(name));
        if (!isModest) Add(directory, directory.CreatePipe);
        if (depth == 0) return;
        Add(directory, name =>
        {
            directory.TryCreateDirectory(name);
            using var child = directory.OpenDirectory(name)!;
            Fill(child, depth - 1);
            child.SetMode((UnixFileMode)(0x1C0 | Pick(Modes)));
        });
    }

    private RawName Add(DirectoryHandle directory, Action<RawName> create)
    {
        var padding = new string('n', isModest ? 1 : Pick([1, 1, random.Next(90, 102), 230]));
        var name = new RawName($"{_count++}{padding}{Pick(Endings).Bytes}");
        create(name);
        var seconds = isModest ? random.Next(400_000_000, 2_000_000_000) : random.NextInt64(-2_000_000_000, 10_000_000_000);
        directory.SetTime(name, new FileTime(seconds, random.Next(1_000_000_000)));
        return name;
    }

    private void Write(DirectoryHandle directory, RawName name, int regions)
    {
        using var file = new FileStream(directory.CreateFile(name), FileAccess.Write);
        if (regions == 0) file.Write(Bytes(Pick(Sizes)));
        for (var i = 0; i < regions; i++)
        {
            file.Position += 8192;
            file.Write(Bytes(random.Next(1, 100)));
        }

        if (regions > 0) file.SetLength(file.Length + Pick([0, 20_000]));
        File.SetUnixFileMode(file.SafeFileHandle, (UnixFileMode)Pick(Modes));
    }

    /// <summary>Returns noise or compressible text.</summary>
    private byte[] Bytes(int count)
    {
        var bytes = random.GetItems("ab \n"u8, count);
        if (random.Next(2) == 0) random.NextBytes(bytes);
        return bytes;
    }

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
