using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Fetcher.Archives;
using MesosOrleans.FileTrees;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Fetcher;

public sealed class ArchiveStoreTests : IDisposable
{
    private const UnixFileMode Executable = (UnixFileMode)0x1ED;

    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-archive-").FullName;
    private readonly string _sandbox;

    public ArchiveStoreTests() => _sandbox = Directory.CreateDirectory(Path.Combine(_folder, "sandbox")).FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Absolute_names_and_links_to_the_outside_write_only_inside()
    {
        var outside = Path.Combine(_folder, "outside");
        File.WriteAllText(outside, "untouched");
        var before = FileStatusStore.Of(outside);
        Tar([.. $"link a -> {outside}; hard b -> a; file a; file {outside}; link c -> {outside}; fifo c".Split("; ").Select(Parsed)]);

        Extract();

        Assert.Equal(outside, new FileInfo($"{_sandbox}/b").LinkTarget);
        Assert.Equal(("x", "x"), (File.ReadAllText($"{_sandbox}/a"), File.ReadAllText(_sandbox + outside)));
        Assert.Equal(before, FileStatusStore.Of(outside));
    }

    [Fact]
    public void A_zip_entry_in_Deflate64_is_unpacked()
    {
        // Deflate data without long matches is also Deflate64, which zip cannot write.
        Shell($"cd {_folder} && seq 5000 > numbers && zip -q a.zip numbers");
        var zip = File.ReadAllBytes($"{_folder}/a.zip");
        zip[8] = zip[zip.AsSpan().LastIndexOf("PK\x01\x02"u8) + 10] = 9;
        File.WriteAllBytes($"{_folder}/a.zip", zip);

        Extract("a.zip");

        Assert.Equal(File.ReadAllText($"{_folder}/numbers"), File.ReadAllText($"{_sandbox}/numbers"));
    }

    [Fact]
    public void Set_user_id_is_dropped_and_a_directory_without_permissions_is_filled_first()
    {
        Tar(
            Entry(TarEntryType.Directory, "d", mode: 0),
            Entry(TarEntryType.RegularFile, "d/root", mode: (UnixFileMode)0xFED, text: "x"));

        Extract();

        Assert.Equal(Executable, File.GetUnixFileMode($"{_sandbox}/d/root"));
        Assert.Equal((UnixFileMode)0x1C0, File.GetUnixFileMode($"{_sandbox}/d"));
    }

    [Fact]
    public void A_hard_link_between_files_of_the_archive_is_one()
    {
        Tar(Entry(TarEntryType.RegularFile, "d/a", text: "x"), Entry(TarEntryType.HardLink, "b", link: "d/a"));

        Extract();

        File.AppendAllText($"{_sandbox}/b", "y");
        Assert.Equal("xy", File.ReadAllText($"{_sandbox}/d/a"));
    }

    public static TheoryData<string, string> Hostile => new()
    {
        { "file ../a", "has '..' in its path" },
        { "file a/../../b", "has '..' in its path" },
        { "link a -> ..; file a/outside", "leads through 'a'" },
        { "link a -> ..; hard b -> a/outside", "leads through 'a'" },
        { "link a -> b; file a/c", "leads through 'a'" },
        { "link a -> .; link a/b -> x", "leads through 'a'" },
        { "hard a -> ../outside", "has '..' in its path" },
        { "hard a -> a", "not in the archive" },
        { "hard a -> nothing", "not in the archive" },
        { "char a", "neither file" },
        { "block a", "neither file" },
        { "link stderr -> ../outside", "output" },
        { "file stdout", "output" },
        { "file ./stderr", "output" },
        { "link . -> x", "the sandbox" },
        { "file d/x; file d", "a directory already" },
    };

    [Theory, MemberData(nameof(Hostile))]
    public void An_archive_that_tries_to_leave_the_sandbox_is_refused_and_nothing_outside_is_touched(string entries, string why)
    {
        File.WriteAllText(Path.Combine(_folder, "outside"), "untouched");
        Tar([.. entries.Split("; ").Select(Parsed)]);

        var refusal = Assert.Throws<FetchException>(() => Extract());

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        Assert.Equal("untouched", File.ReadAllText(Path.Combine(_folder, "outside")));
        Assert.Equal(["archive.tar", "outside", "sandbox"], new DirectoryInfo(_folder).EnumerateFileSystemInfos().Select(entry => entry.Name).Order());
    }

    [Theory]
    [InlineData("../a", 0x81A4, "x", "has '..' in its path")]
    [InlineData(".\u0001./a", 0x81A4, "x", "has '..' in its path")]
    [InlineData("stdout", 0xA1FF, "../outside", "output")]
    public void A_hostile_zip_is_refused_too(string name, int mode, string content, string why)
    {
        using (var zip = ZipFile.Open(Path.Combine(_folder, "a.zip"), ZipArchiveMode.Create))
        {
            var entry = zip.CreateEntry(name);
            entry.ExternalAttributes = mode << 16;
            using var stream = entry.Open();
            stream.Write(Encoding.UTF8.GetBytes(content));
        }

        Assert.Contains(why, Assert.Throws<FetchException>(() => Extract("a.zip")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.tgz", "tar -czf")]
    [InlineData("a.txz", "tar -cJf")]
    [InlineData("a.tbz2", "tar -cjf")]
    [InlineData("a.zip", "zip -q")]
    [InlineData("zeros.gz", "gzip -c >")]
    public void A_bomb_is_stopped_at_the_limit(string name, string packer)
    {
        Shell($"cd {_folder} && head -c 20000000 /dev/zero > zeros && {packer} {name} zeros");

        var refusal = Assert.Throws<FetchException>(() => Extract(name, limit: 1 << 20));

        Assert.Contains("1MB, which --fetcher_size_limit allows", refusal.Message, StringComparison.Ordinal);
        Assert.InRange(new FileInfo($"{_sandbox}/zeros").Length, 0, 1 << 20);
    }

    [Fact]
    public void A_header_that_would_fill_the_memory_is_refused()
    {
        var attributes = new Dictionary<string, string> { ["comment"] = new string('x', 5 << 20) };
        using (var file = File.Create(Path.Combine(_folder, "archive.tar")))
        using (var tar = new TarWriter(file))
        {
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "a", attributes));
        }

        Assert.Contains("a header in it", Assert.Throws<FetchException>(() => Extract()).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a.tgz", "tar -czf")]
    [InlineData("a.txz", "tar -cJf")]
    [InlineData("a.tbz2", "tar -cjf")]
    [InlineData("a.zip", "zip -q")]
    public void A_broken_archive_is_a_failure_not_half_a_success(string name, string packer)
    {
        Shell($"cd {_folder} && head -c 200000 /dev/urandom > noise && {packer} {name} noise && truncate -s 150000 {name}");

        Assert.Contains("cannot be extracted", Assert.Throws<FetchException>(() => Extract(name)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "a.tar")]
    [InlineData("<html>not found</html>", "a.tgz")]
    [InlineData("<html>not found</html>", "a.gz")]
    [InlineData("<html>not found</html>", "a.zip")]
    public void What_is_no_archive_at_all_is_refused(string content, string name)
    {
        File.WriteAllText(Path.Combine(_folder, name), content);
        Assert.Contains("cannot be extracted", Assert.Throws<FetchException>(() => Extract(name)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_archive_of_two_streams_is_unpacked_whole()
    {
        Shell($"cd {_folder} && echo one > one && tar -cf t.tar one && head -c 1000 t.tar | bzip2 > a.tbz2 && tail -c +1001 t.tar | bzip2 >> a.tbz2");
        Extract("a.tbz2");
        Assert.Equal("one\n", File.ReadAllText($"{_sandbox}/one"));
    }

    private static PaxTarEntry Parsed(string text)
    {
        var words = text.Split(' ');
        return words[0] switch
        {
            "file" => Entry(TarEntryType.RegularFile, words[1], text: "x"),
            "link" => Entry(TarEntryType.SymbolicLink, words[1], link: words[3]),
            "hard" => Entry(TarEntryType.HardLink, words[1], link: words[3]),
            "char" => Entry(TarEntryType.CharacterDevice, words[1]),
            "block" => Entry(TarEntryType.BlockDevice, words[1]),
            _ => Entry(TarEntryType.Fifo, words[1]),
        };
    }

    private static PaxTarEntry Entry(
        TarEntryType type, string name, UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite, string? text = null, string? link = null)
    {
        var entry = new PaxTarEntry(type, name) { Mode = mode };
        if (link is not null)
        {
            entry.LinkName = link;
        }

        if (text is not null)
        {
            entry.DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text));
        }

        return entry;
    }

    private void Tar(params PaxTarEntry[] entries)
    {
        using var file = File.Create(Path.Combine(_folder, "archive.tar"));
        using var tar = new TarWriter(file);
        foreach (var entry in entries)
        {
            tar.WriteEntry(entry);
        }
    }

    private void Extract(string name = "archive.tar", long limit = 1 << 30)
    {
        using var file = File.OpenRead(Path.Combine(_folder, name));
        ArchiveStore.Extract(file, name, _sandbox, FetchBudget.Of(limit, long.MaxValue), CancellationToken.None);
    }

    private static void Shell(string script)
    {
        using var shell = Process.Start("/bin/sh", ["-e", "-c", script]);
        shell.WaitForExit();
        Assert.Equal(0, shell.ExitCode);
    }
}
