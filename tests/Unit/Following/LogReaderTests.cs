using System.Text;
using MesosOrleans.Following;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

/// <summary>What <c>mesos logs</c> and <c>mesos tail</c> read.</summary>
public sealed class LogReaderTests : ServedLog
{
    [Fact]
    public async Task Rotations_between_two_reads_lose_and_repeat_nothing()
    {
        var reader = new LogReader(Log);
        Append("a");
        Assert.Equal("a", await ReadAll(reader));

        Append("b");
        Rotate();
        Append("cde");
        Rotate();
        Append("fgh");

        Assert.Equal("bcdefgh", await ReadAll(reader));
        Assert.Equal("", await ReadAll(reader));
    }

    [Fact]
    public async Task A_file_that_rotation_has_deleted_is_a_gap()
    {
        var reader = new LogReader(Log);
        Append("a");
        await ReadAll(reader);

        foreach (var text in new[] { "lost", "b", "c" })
        {
            Append(text);
            Rotate();
        }

        Assert.Equal("[Gap]bc", await ReadAll(reader));
    }

    [Fact]
    public async Task A_truncated_file_is_read_from_its_start()
    {
        var reader = new LogReader(Log);
        Append("a long line\n");
        await ReadAll(reader);

        await File.WriteAllTextAsync(Stdout, "new\n", Cancel);

        Assert.Equal("[Truncation]new\n", await ReadAll(reader));
    }

    [Fact]
    public async Task The_log_of_a_restarted_executor_is_read_from_its_start()
    {
        var reader = new LogReader(Log);
        Append("old\n");
        await ReadAll(reader);

        StartRun("R2");
        await Assert.ThrowsAsync<FileNotFoundException>(() => ReadAll(reader));
        Append("longer than the old one\n");

        Assert.Equal("[Gap]longer than the old one\n", await ReadAll(reader));
    }

    [Fact]
    public async Task Bytes_that_are_not_text_arrive_unchanged()
    {
        byte[] bytes = [0xED, 0xAB, 0xEE, 0xDB, 0, 0xFF];
        Append(bytes);

        Assert.Equal(bytes, (await new LogReader(Log).Next(Cancel))!.Bytes);
    }

    [Fact]
    public void A_line_without_an_end_is_cut_between_characters()
    {
        var splitter = new LineSplitter(maxPendingBytes: 8);

        var lines = splitter.Append(new(0, Encoding.UTF8.GetBytes("1234567方😀😀")));
        lines.AddRange(splitter.Flush());

        Assert.Equal(["1234567", "方😀", "😀"], lines.Select(Encoding.UTF8.GetString));
    }

    [Fact]
    public void A_line_is_not_joined_across_a_gap()
    {
        var splitter = new LineSplitter(maxPendingBytes: 80);
        splitter.Append(new(0, "begun"u8.ToArray()));

        var lines = splitter.Append(new(0, "other\n"u8.ToArray(), LogBreak.Gap));

        Assert.Equal(["begun", "other"], lines.Select(Encoding.UTF8.GetString));
    }

    private static async Task<string> ReadAll(LogReader reader)
    {
        var text = new StringBuilder();
        while (await reader.Next(Cancel) is { } chunk)
        {
            text.Append(chunk.Break == LogBreak.None ? "" : $"[{chunk.Break}]");
            text.Append(Encoding.UTF8.GetString(chunk.Bytes));
        }

        return text.ToString();
    }
}
