using System.Text;
using MesosOrleans.Pages;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

/// <summary>What a service's page shows of one log.</summary>
public sealed class CopyLogTests : ServedLog
{
    private static readonly string MoreThanAWindow = new string('x', CopyLog.WindowBytes * 3) + "\n";

    private CopyLog? _copy;

    [Fact]
    public async Task A_rotation_is_noticed_although_the_new_file_is_already_longer()
    {
        Append("one\n");
        Assert.Equal(["one"], await ReadNew());

        Append("two\n");
        Rotate();
        Append("three is longer\n");

        Assert.Equal(["two", "three is longer"], await ReadNew());
        Assert.Empty(await ReadNew());
    }

    [Fact]
    public async Task A_character_that_reads_and_a_rotation_split_arrives_whole()
    {
        var character = Encoding.UTF8.GetBytes("方");
        Append(character[..1]);
        Assert.Empty(await ReadNew());
        Append(character[1..2]);
        Rotate();
        Assert.Empty(await ReadNew());

        Append([character[2], (byte)'\n']);

        Assert.Equal(["方"], await ReadNew());
    }

    [Fact]
    public async Task The_last_line_of_an_ended_copy_needs_no_newline()
    {
        Append("starting\npanic");

        Assert.Equal(["starting"], await ReadNew());
        Assert.Equal(["panic"], await ReadNew(hasEnded: true));
        Assert.Empty(await ReadNew(hasEnded: true));
    }

    [Fact]
    public async Task A_truncation_ends_the_unfinished_line()
    {
        Append("one\nunfinished");
        await ReadNew();

        await File.WriteAllTextAsync(Stdout, "new\n", Cancel);

        Assert.Equal(["unfinished", "new"], await ReadNew());
    }

    [Fact]
    public async Task A_writer_that_outruns_the_page_leaves_a_mark_and_whole_lines()
    {
        Append(MoreThanAWindow + "one\n");
        Assert.Equal(["…", "one"], await ReadNew());

        Append(MoreThanAWindow + "two\n");

        Assert.Equal(["…", "two"], await ReadNew());
    }

    [Fact]
    public async Task A_long_rotated_file_does_not_keep_the_page_behind()
    {
        Append("one\n");
        await ReadNew();

        Append("two\n" + MoreThanAWindow);
        Rotate();
        Append("three\n");

        Assert.Equal(["two", MoreThanAWindow[..CopyLog.MaxLineChars], "…", "three"], await ReadNew());
    }

    [Fact]
    public async Task A_replaced_file_does_not_bring_back_the_rotated_ones()
    {
        Append("rotated\n");
        Rotate();
        Append("one\n");
        Assert.Equal(["one"], await ReadNew());

        await File.WriteAllTextAsync(Stdout + ".draft", "replaced\n", Cancel);
        File.Move(Stdout + ".draft", Stdout, overwrite: true);

        Assert.Equal(["…", "replaced"], await ReadNew());
    }

    [Fact]
    public async Task A_long_line_is_shortened_between_characters()
    {
        var start = new string('x', CopyLog.MaxLineChars - 1);
        Append($"{start}😀\n");

        Assert.Equal([start], await ReadNew());
    }

    private async Task<List<string>> ReadNew(bool hasEnded = false)
    {
        _copy ??= new(Log);
        List<string> lines = [];
        await _copy.ReadNew(hasEnded, lines.Add, Cancel);
        return lines;
    }
}
