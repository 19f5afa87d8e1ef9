using System.Text.Json;
using MesosOrleans.Cli.Batch;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Hosting;
using Xunit;

namespace MesosOrleans.Tests.Unit.Terminal;

public sealed class TerminalTextTests
{
    private const string Name = "é\e]0;x\a\u009b\u202e", Shown = @"é\x1b]0;x\x07\x9b\u202e";

    [Fact]
    public void A_file_name_is_one_line_of_text() =>
        Assert.Equal(Shown + "\\x0ab\n", LsCommand.Names([JsonSerializer.SerializeToElement(new { path = $"/a/{Name}\nb" })]));

    [Fact]
    public void A_log_line_is_text() =>
        Assert.EndsWith(Shown, LogLine.Of(LogLevel.Warning, DateTimeOffset.UnixEpoch, 1, "A", Name, null), StringComparison.Ordinal);

    [Fact]
    public void A_status_message_in_a_batch_is_text()
    {
        using var output = new StringWriter();
        new PlainProgress(output, 1, TimeProvider.System).Say(Name);
        Assert.Equal(Shown + "\n", output.ToString());
    }
}
