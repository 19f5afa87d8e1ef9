using System.Diagnostics;
using System.Text;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Fetcher.Archives;
using MesosOrleans.FileTrees;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Fetcher;

/// <summary>Packs seeded random trees with the system's programs, and compares the fetcher with GNU tar, unzip and gunzip.</summary>
public sealed class ArchiveDifferentialTests : IDisposable
{
    private const string Halves = "tar -cf ../whole . && split -n 2 ../whole ../half";

    // Writes an archive as Windows writes it: backslashes, a DOS code page, and neither Unix modes nor Unix times.
    private const string WindowsZip = """
        python3 -c '
        import zipfile
        with zipfile.ZipFile("../w", "w") as z:
            for name, attributes in ("d\\", 16), ("d\\read-only", 33), ("d\\gr##n", 32):
                entry = zipfile.ZipInfo(name, (2020, 2, 29, 1, 2, 4))
                entry.create_system, entry.external_attr = 0, attributes
                z.writestr(entry, "" if attributes == 16 else name[:3])
        open("../a.zip", "wb").write(open("../w", "rb").read().replace(b"gr##n", b"gr\x81\x84n"))'
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-differential-").FullName;

    /// <summary>An archive's name, and the command that packs the current directory into <c>$A</c>.</summary>
    public static TheoryData<string, string> Packers => new()
    {
        { "a.tar", "tar -H v7 -cf $A ." },
        { "a.tar", "d=$(printf %090d 0); mkdir ../$d; cp -a . ../$d; tar -H ustar --hard-dereference -C .. -cf $A $d" },
        { "a.tar", "tar -H oldgnu -S -cf $A ." },
        { "a.tar", "tar -H gnu -S --hole-detection=raw -V label -cf $A ." },
        { "a.tar", "tar -g ../snapshot -cf $A ." },
        { "a.tar", "tar -H pax --pax-option='comment=a\nb,SCHILY.xattr.user.a:=c\nd' -cf $A ." },
        { "a.tar", "tar -H pax -S --hole-detection=raw --sparse-version=0.0 -cf $A ." },
        { "a.tar", "tar -H pax -S --hole-detection=raw --sparse-version=0.1 -cf $A ." },
        { "a.tar", "tar -H pax -S --hole-detection=raw --sparse-version=1.0 -cf $A ." },
        { "a.tar", "echo 1 > f; echo 1 > g; tar -cf $A f f g; rm g; mkdir g; echo 2 > f; tar -rf $A ." },
        { "a.tar", "tar -b1 -c . | head -c -1024 > $A" },
        { "a.tgz", "echo 1 > BZh9; tar -cf $A BZh9" },
        { "a.tgz", "tar -czf $A ." },
        { "a.tbz2", "tar -cjf $A ." },
        { "a.txz", "tar -c . | xz -0 > $A" },
        { "a.tgz", "tar -c . | xz -0 -T2 --block-size=64k -C sha256 > $A" },
        { "a.tar", "tar --zstd -cf $A ." },
        { "a.tgz", Halves + " && gzip -nc ../half* > $A && truncate -s +512 $A" },
        { "a.tbz2", Halves + " && bzip2 -c ../half* > $A && truncate -s +512 $A" },
        { "a.txz", Halves + " && xz -0c ../half* > $A && truncate -s +512 $A" },
        { "a.tar", Halves + " && zstd -c ../half* > $A" },
        { "a.gz", "tar -c . | gzip > $A" },
        { "a.gz", "gzip < /dev/null > $A" },
        { "a.gz", Halves + " && gzip -nc ../half* > $A" },
        { "a.zip", "zip -qry $A ." },
        { "a.zip", "zip -qry -0 -X $A ." },
        { "a.zip", "zip -qry -Z bzip2 $A ." },
        { "a.zip", "echo comment | zip -qry -fz -z $A ." },
        { "a.zip", "find . -type l -delete; zip -qr - . | cat > $A" }, // zip cannot write links to a pipe.
        { "a.zip", "tar -c . | zip -q $A -" },
        { "a.zip", "zip -qry ../b.zip . && echo '#!/bin/sh' | cat - ../b.zip > $A" },
        { "a.zip", WindowsZip },
    };

    public void Dispose() => Run($"rm -rf {_folder}");

    [Theory, MemberData(nameof(Packers))]
    public void An_archive_unpacks_as_the_systems_program_unpacks_it(string name, string packer) =>
        Compare(name, packer, seed: packer.Sum(c => c), damages: 2);

    [Theory, MemberData(nameof(Packers)), Trait("Category", "Long")]
    public void Archives_of_many_seeds_unpack_as_the_systems_program_unpacks_them(string name, string packer)
    {
        for (var seed = 0; seed < 6; seed++) Compare(name, packer, seed, damages: 8);
    }

    [Theory]
    [InlineData("gzip -9 --rsyncable"), InlineData("gzip -1"), InlineData("bzip2 -1"), InlineData("bzip2 -9")]
    [InlineData("xz -0 -C none"), InlineData("xz -0 -C crc32"), InlineData("xz -6e"), InlineData("xz --lzma2=dict=4k,lc=0,lp=4,pb=4")]
    [InlineData("xz --x86 --lzma2=preset=0"), InlineData("xz --arm --lzma2=preset=0"), InlineData("xz --arm64 --lzma2=preset=0")]
    [InlineData("xz --delta=dist=4 --lzma2=preset=0"), InlineData("xz --powerpc --lzma2=preset=0")]
    [InlineData("zstd --fast=5 --no-check"), InlineData("zstd -19"), InlineData("zstd --long=27"), InlineData("pzstd -qc")]
    public void A_compressors_options_change_no_file(string compressor)
    {
        // The branch filters of xz change only machine code.
        Run("mkdir tree ours; cp /bin/bash tree");
        using (var tree = DirectoryHandle.Open($"{_folder}/tree")) new RandomTree(new(compressor.Sum(c => c)), isModest: true).Fill(tree);
        Assert.Equal(0, Run($"tar -C tree -c . | {compressor} > a.tar").Code);
        Extract("a.tar");
        Assert.Equal(Describe("tree", withMetadata: false), Describe("ours", withMetadata: false));
    }

    [Theory]
    [InlineData("a.gz", "gzip"), InlineData("a.tgz", "gzip"), InlineData("a.tbz2", "bzip2"), InlineData("a.txz", "xz -0")]
    [InlineData("a.tar", "zstd")]
    public void A_compressed_file_that_lacks_any_part_of_its_trailer_fails(string name, string compressor)
    {
        Assert.Equal(0, Run($"mkdir ours; echo text > f; tar -c f | {compressor} > {name}").Code);
        var whole = File.ReadAllBytes($"{_folder}/{name}");
        Extract(name);

        for (var missing = 1; missing <= 32; missing++)
        {
            File.WriteAllBytes($"{_folder}/{name}", whole[..^missing]);
            Assert.Throws<FetchException>(() => Extract(name));
        }
    }

    private void Compare(string name, string packer, int seed, int damages)
    {
        TestContext.Current.TestOutputHelper!.WriteLine($"seed {seed}");
        var random = new Random(seed);
        var isModest = name == "a.zip" || packer.Split(' ').Any(word => word is "v7" or "ustar");
        Run("rm -rf ./*; mkdir tree ours");
        using (var tree = DirectoryHandle.Open($"{_folder}/tree")) new RandomTree(random, isModest).Fill(tree);
        var packed = Run($"cd tree; A=../{name}; {packer}; touch -d @1500000000 $A");
        Assert.True(packed.Code == 0, packed.Output);

        Assert.True(ExtractWithSystem(name));
        Extract(name);
        Assert.NotEmpty(Directory.EnumerateFileSystemEntries($"{_folder}/theirs"));
        Assert.Equal(Describe("theirs", withMetadata: true), Describe("ours", withMetadata: true));

        // A damaged archive must fail, unless the damage changes no file or the system's program accepts it too.
        var sound = Describe("theirs", withMetadata: false);
        var whole = File.ReadAllBytes($"{_folder}/{name}");
        for (var i = 0; i < damages; i++)
        {
            var near = random.Next(Math.Min(whole.Length, 1500));
            var at = random.Next(3) switch { 0 => near, 1 => whole.Length - 1 - near, _ => random.Next(whole.Length) };
            byte[] damaged = i % 4 == 1 ? whole[..at] : [.. whole[..at], (byte)(whole[at] ^ (1 << random.Next(8))), .. whole[(at + 1)..]];
            File.WriteAllBytes($"{_folder}/{name}", damaged);
            Run("rm -rf ours; mkdir ours");
            if (Record.Exception(() => Extract(name)) is FetchException) continue;
            var ours = Describe("ours", withMetadata: false);
            if (ours == sound) continue;
            Assert.True(ExtractWithSystem(name), $"only the system's program noticed damage {i} at byte {at}");
            Assert.Equal(Describe("theirs", withMetadata: false), ours);
        }
    }

    private void Extract(string name)
    {
        using var file = File.OpenRead($"{_folder}/{name}");
        ArchiveStore.Extract(file, name, $"{_folder}/ours", FetchBudget.Of(1 << 30, long.MaxValue), TestContext.Current.CancellationToken);
    }

    private bool ExtractWithSystem(string name) => Run("rm -rf theirs; mkdir theirs; cd theirs; " + name switch
    {
        "a.zip" => "unzip -qo ../a.zip || [ $? = 1 ]", // 1 is a warning.
        "a.gz" => "cp -p ../a.gz . && gunzip a.gz",
        _ => $"tar --delay-directory-restore -xpf ../{name}",
    }).Code == 0;

    /// <summary>Lists each file's path, type, link count, link target and checksum.</summary>
    private string Describe(string directory, bool withMetadata)
    {
        // unzip does not set the times of links.
        var metadata = withMetadata ? @"! -type l -printf '%p %m %T@\0'" : "";
        var (code, output) = Run($$"""
            cd {{directory}}
            find . -mindepth 1 -printf '%p %y %n %l\0' {{metadata}} -type f -exec md5sum -z {} + > ../list
            """);
        Assert.True(code == 0, output);
        return string.Join('\n', File.ReadAllText($"{_folder}/list", Encoding.Latin1).Split('\0').Order(StringComparer.Ordinal));
    }

    private (int Code, string Output) Run(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-ec", "exec 2>&1 < /dev/null; umask 022; " + script])
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            Environment = { ["LC_ALL"] = "C.UTF-8" },
        })!;
        var output = shell.StandardOutput.ReadToEnd();
        shell.WaitForExit();
        return (shell.ExitCode, output);
    }
}
