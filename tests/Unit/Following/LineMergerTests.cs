using System.Text;
using MesosOrleans.Cli.SandboxFiles;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

public sealed class LineMergerTests
{
    private const int MaxHeld = 16;

    private readonly LineMerger _merger = new(MaxHeld);

    [Fact]
    public void A_log_that_writes_alone_passes_unchanged()
    {
        string[] parts = ["prompt> ", new('x', MaxHeld * 2), "\nnext\n", "unfinished"];

        Assert.All(parts, part => Assert.Equal(part, Append("old", part)));
        Assert.Equal("", End("old"));
    }

    [Fact]
    public void Another_log_waits_for_an_unfinished_line()
    {
        Assert.Equal("begin-old ", Append("old", "begin-old "));
        Assert.Equal("", Append("new", "one\nbegin-new "));

        Assert.Equal("end-old\none\nbegin-new ", Append("old", "end-old\n"));
    }

    [Fact]
    public void An_unfinished_line_holds_up_neither_an_ended_log_nor_much_text()
    {
        Append("quiet", "prompt> ");
        Append("ended", "bye");

        Assert.Equal("\nbye", End("ended"));
        Assert.Equal("\nagain> ", Append("quiet", "again> "));
        Assert.Equal("\nmore than may be held\n", Append("busy", "more than may be held\n"));
    }

    [Fact]
    public void Whole_lines_of_logs_that_are_read_in_random_parts_come_out_whole()
    {
        var random = new Random(1);
        var merger = new LineMerger(int.MaxValue);
        var lines = "abc".ToDictionary(log => $"{log}", log => Enumerable.Range(0, 200).Select(number => $"{log}{number}{log}").ToList());
        var unread = lines.ToDictionary(log => log.Key, log => Encoding.ASCII.GetBytes(string.Join('\n', log.Value) + "\n"));
        List<byte> output = [];
        while (unread.Where(log => log.Value.Length > 0).Select(log => log.Key).ToList() is [_, ..] logs)
        {
            var log = logs[random.Next(logs.Count)];
            var length = Math.Min(random.Next(1, 12), unread[log].Length);
            output.AddRange(merger.Append(log, unread[log].AsSpan(0, length)));
            unread[log] = unread[log][length..];
        }

        var printed = Encoding.ASCII.GetString([.. output]).TrimEnd().Split('\n').ToLookup(line => line[..1]);
        Assert.All(lines, log => Assert.Equal(log.Value, printed[log.Key]));
    }

    private string Append(string log, string text) => Encoding.ASCII.GetString(_merger.Append(log, Encoding.ASCII.GetBytes(text)));

    private string End(string log) => Encoding.ASCII.GetString(_merger.End(log));
}
