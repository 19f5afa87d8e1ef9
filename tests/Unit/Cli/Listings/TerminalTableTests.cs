using MesosOrleans.Cli.Listings;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Listings;

public sealed class TerminalTableTests
{
    private const string Id = "web.instance-0e682673-28c5", Reason = "the agent has refused the task because its disk is full 😀";

    [Theory, InlineData(80), InlineData(50)]
    public void A_table_fits_its_width_and_loses_no_text(int width)
    {
        var lines = Table().Render(width).TrimEnd().Split('\n');

        var split = lines[0].IndexOf("WHY", StringComparison.Ordinal);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, width));
        Assert.Equal(Id, string.Concat(lines.Skip(1).Select(line => line.PadRight(split)[..split].Trim())));
        Assert.Equal(Reason, string.Join(' ', lines.Skip(1).Select(line => line.PadRight(split)[split..])).Trim());
    }

    [Fact]
    public void A_row_that_cannot_fit_becomes_a_list_of_fields() => Assert.Equal($"ID   {Id}\nWHY  {Reason}\n", Table().Render(30));

    private static TerminalTable Table()
    {
        var table = new TerminalTable("ID", "WHY");
        table.Add(Id, Reason);
        return table;
    }
}
