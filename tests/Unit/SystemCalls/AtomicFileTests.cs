using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.SystemCalls;

/// <summary>Each theory runs the write of Linux, and the portable one of other systems.</summary>
public sealed class AtomicFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Target => Path.Combine(_folder.Path, "state");

    private string Draft => Target + AtomicFile.DraftSuffix;

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData(false), InlineData(true)]
    public void A_reader_of_the_old_file_keeps_all_of_it(bool isPortable)
    {
        File.WriteAllText(Target, "the old content");
        using var reader = new StreamReader(Target);

        Write(isPortable, Target, "new"u8, options: AtomicWrite.Flush);

        Assert.Equal("the old content", reader.ReadToEnd());
        Assert.Equal("new", File.ReadAllText(Target));
        Assert.Equal([Target], Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_full_disk_leaves_the_old_file_and_no_draft(bool isPortable)
    {
        using var disk = new SmallDisk(_folder.Path);
        File.WriteAllText(Target, "old");

        var failure = Assert.Throws<IOException>(() => Write(isPortable, Target, new byte[8 << 20]));

        Assert.True(DiskSpace.IsFullError(failure), failure.Message);
        Assert.Equal("old", File.ReadAllText(Target));
        Assert.Equal([Target], Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_refused_rename_leaves_no_draft(bool isPortable)
    {
        Directory.CreateDirectory(Target);

        Assert.ThrowsAny<IOException>(() => Write(isPortable, Target, "new"u8));

        Assert.Equal([Target], Directory.GetFileSystemEntries(_folder.Path));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_secret_does_not_reach_a_readable_draft_that_a_killed_writer_has_left(bool isPortable)
    {
        File.WriteAllText(Target, "public");
        File.WriteAllText(Draft, "half");
        File.SetUnixFileMode(Draft, AtomicFile.AsUmaskAllows);
        using var earlyReader = new StreamReader(Draft);

        Write(isPortable, Target, "secret"u8, AtomicFile.OwnerOnly);

        Assert.Equal("half", earlyReader.ReadToEnd());
        Assert.Equal(AtomicFile.OwnerOnly, File.GetUnixFileMode(Target));
    }

    // The kernel reports each change of a mode before the rename that follows it.
    [Theory, InlineData(false), InlineData(true)]
    public async Task A_secret_has_its_mode_from_its_creation_and_not_from_a_later_change(bool isPortable)
    {
        using var watcher = new FileSystemWatcher(_folder.Path) { NotifyFilter = NotifyFilters.Attributes | NotifyFilters.FileName };
        var changes = 0;
        var renamed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        watcher.Changed += (_, _) => Interlocked.Increment(ref changes);
        watcher.Renamed += (_, _) => renamed.TrySetResult();
        watcher.EnableRaisingEvents = true;

        Write(isPortable, Target, [], AtomicFile.OwnerOnly);

        await renamed.Task.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.Equal(0, changes);
        Assert.Equal(AtomicFile.OwnerOnly, File.GetUnixFileMode(Target));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_link_at_the_drafts_name_is_not_followed(bool isPortable)
    {
        var other = Path.Combine(_folder.Path, "other");
        File.WriteAllText(other, "other");
        File.CreateSymbolicLink(Draft, other);

        Write(isPortable, Target, "new"u8);

        Assert.Equal("other", File.ReadAllText(other));
        Assert.Equal(FileKind.File, FileStatusStore.Of(Target)?.Kind);
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_ordinary_file_gets_the_mode_that_the_umask_gives_any_other(bool isPortable)
    {
        var plain = Path.Combine(_folder.Path, "plain");
        File.WriteAllText(plain, "");

        Write(isPortable, Target, "new"u8);

        Assert.Equal(File.GetUnixFileMode(plain), File.GetUnixFileMode(Target));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_missing_directory_is_created_only_on_request(bool isPortable)
    {
        var nested = Path.Combine(_folder.Path, "a", "b", "state");
        Assert.ThrowsAny<IOException>(() => Write(isPortable, nested, "new"u8));

        Write(isPortable, nested, "new"u8, options: AtomicWrite.CreateDirectory);

        Assert.Equal("new", File.ReadAllText(nested));
    }

    [Fact]
    public void Writers_with_unique_drafts_never_mix_their_content()
    {
        Parallel.For(0, 200, writer =>
        {
            var content = new byte[20_000];
            Array.Fill(content, (byte)writer);
            AtomicFile.Write(Target, content, options: AtomicWrite.UniqueDraft);

            var seen = File.ReadAllBytes(Target);
            Assert.Equal(content.Length, seen.AsSpan().Count(seen[0]));
        });

        Assert.Equal([Target], Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public void A_link_to_a_directory_is_replaced_and_not_entered()
    {
        var first = Directory.CreateDirectory(Path.Combine(_folder.Path, "first")).FullName;
        AtomicFile.Link(Target, "first");

        AtomicFile.Link(Target, "second");

        Assert.Equal("second", new FileInfo(Target).LinkTarget);
        Assert.Empty(Directory.GetFileSystemEntries(first));
    }

    private static void Write(
        bool isPortable, string path, ReadOnlySpan<byte> content, UnixFileMode mode = AtomicFile.AsUmaskAllows,
        AtomicWrite options = AtomicWrite.None)
    {
        if (isPortable) PortableAtomicFile.Write(path, content, mode, options);
        else AtomicFile.Write(path, content, mode, options);
    }
}
