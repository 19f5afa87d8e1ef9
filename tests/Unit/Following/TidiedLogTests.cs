using System.Diagnostics;
using System.Text;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.FileTrees;
using MesosOrleans.Following;
using MesosOrleans.Launcher;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

/// <summary>A task changes the files of its log, which rotates at four bytes.</summary>
public sealed class TidiedLogTests : ServedLog
{
    private string Sandbox => Path.GetDirectoryName(Stdout)!;

    [Theory]
    [InlineData("rm stdout.*", ""), InlineData("rm stdout.2", ""), InlineData("gzip stdout.1", ""), InlineData("rm stdout", "")]
    [InlineData("rm stdout*", ""), InlineData("rm stdout*", "kl"), InlineData(": > stdout", ""), InlineData(": > stdout", "klmnop")]
    [InlineData("echo x > stdout.1", ""), InlineData("rm stdout.1; echo mine > stdout.1", ""), InlineData("rm stdout", "klmn")]
    public async Task A_lost_part_is_reported_to_a_download_and_to_a_reader(string command, string later)
    {
        Write("abcdefghij");
        await Run(command);
        Write(later);

        Assert.True(Join().IsCut);
        Assert.Contains("[Gap]", await ReadAll(new LogReader(Log)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("printf WXYZ > stdout.1", ""), InlineData("echo longer > stdout.2", ""), InlineData("printf X 1<> stdout.1", "kl")]
    [InlineData("printf XY > stdout", ""), InlineData("printf XYZ > stdout", "klm"), InlineData("echo longer > stdout", "k")]
    [InlineData(": > stdout.2; truncate -s 4 stdout.2", "")]
    public async Task A_part_that_is_overwritten_in_place_is_reported_to_a_download(string command, string later)
    {
        Write("abcdefghij");
        await Run(command);
        Write(later);

        Assert.True(Join().IsCut);
    }

    [Theory, InlineData("", "printf X > stdout"), InlineData("ab", "printf X >> stdout"), InlineData("ab", "printf X >> stdout; touch *")]
    public async Task What_the_task_adds_to_the_file_leaves_the_log_whole(string before, string command)
    {
        Write(before);
        await Run(command);
        Assert.Equal(($"{before}X", false), Join());

        Write("cdefgh");
        Assert.Equal(($"{before}Xcdefgh", false), Join());
    }

    [Theory, InlineData("echo mine > stdout.1"), InlineData("cp -a stdout stdout.1"), InlineData("touch stdout.cut")]
    public async Task A_file_of_the_task_is_no_part_of_the_log(string command)
    {
        Write("ab");
        await Run(command);
        Write("cdefghij");

        Assert.Equal(("abcdefghij", false), Join());
        Assert.Equal("abcdefghij", await ReadAll(new LogReader(Log)));
    }

    [Fact]
    public async Task Without_a_record_the_mark_tells_a_reader_of_dropped_output()
    {
        Append("kept");
        Assert.Equal("kept", await ReadAll(new LogReader(Log)));

        await Run("touch stdout.cut");

        Assert.Equal("[Gap]kept", await ReadAll(new LogReader(Log)));
    }

    [Theory, InlineData("rm stdout*"), InlineData(": > stdout")]
    public async Task A_reader_that_has_got_everything_misses_nothing(string command)
    {
        var reader = new LogReader(Log);
        Append("_");
        Assert.Equal("_", await ReadAll(reader));
        Write("abcdef");
        Assert.Equal("abcdef", await ReadAll(reader));

        await Run(command);
        var between = await ReadAll(reader);
        Write("gh");

        Assert.Equal("gh", (between + await ReadAll(reader)).Replace("[Truncation]", "", StringComparison.Ordinal));
    }

    private static async Task<string> ReadAll(LogReader reader)
    {
        var text = new StringBuilder();
        while (await reader.Next(Cancel) is { } chunk)
        {
            text.Append(chunk.Break == LogBreak.None ? "" : $"[{chunk.Break}]").Append(Encoding.UTF8.GetString(chunk.Bytes));
        }

        return text.ToString();
    }

    private (string Text, bool IsCut) Join()
    {
        using var log = new JoinedLog(new(Path.GetDirectoryName(Sandbox)!, Stdout, Sandbox), Cancel);
        var bytes = log.OldestFirst.SelectMany(piece => FilesEndpoint.Page(piece.File!, 0, piece.Length));
        return (Encoding.UTF8.GetString([.. bytes]), log.IsCut);
    }

    private void Write(string text)
    {
        using var directory = FileNative.Open(Sandbox, FileNative.Directory | FileNative.CloseOnExec, 0);
        new RotatingLog((int)directory.DangerousGetHandle(), "stdout", new LogLimit(4, 9)).Write(Encoding.UTF8.GetBytes(text));
    }

    private async Task Run(string command)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", command]) { WorkingDirectory = Sandbox })!;
        await shell.WaitForExitAsync(Cancel);
        Assert.Equal(0, shell.ExitCode);
    }
}
