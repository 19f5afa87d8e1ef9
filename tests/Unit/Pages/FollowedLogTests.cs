using System.Text;
using CsCheck;
using MesosOrleans.Pages;
using Xunit;

namespace MesosOrleans.Tests.Unit.Pages;

public sealed class FollowedLogTests
{
    private static readonly string[] Parts = ["\e", "\e[", "]", "38", "31", "2", "5", ";", ":", "m", "\r", "\n", "ü", "😀"];

    [Theory]
    [InlineData("a\e[31mb\nc\e[md", "a{color:#ff7b72;b}|{color:#ff7b72;c}d")]
    [InlineData("\e[38;5;208;1ma\e[22;39mb", "{color:#ff8700;font-weight:700;a}b")]
    [InlineData("\e[38;2;1;2;3;48:2::4:5:6ma", "{color:#010203;background:#040506;a}")]
    [InlineData("\e[107ma", "{color:#0d1117;background:#ffffff;a}")]
    [InlineData("\e[38;5;999ma\e[38;2mb\e[99999999999mc\e[>4;1md\e[8me", "abcde")]
    [InlineData("\e[2K\e(B\e]8;;http://example.org\e\\a\e]0;title\ab\0", "ab")]
    [InlineData("a\e]never ends\nb", "a|b")]
    [InlineData("10%\r100%\r\n\n\tnext\r", "100%||\tnext")]
    public void Colours_are_kept_and_other_controls_are_dropped(string output, string shown) => Assert.Equal(shown, Show(Read(output)));

    [Fact]
    public void A_search_keeps_matching_lines_and_marks_matches_across_colours()
    {
        var log = Read("an ER\e[31mROR\e[0merror!\nfine\nerror", "error");

        Assert.Equal(("an [ER][ROR][error]!|[error]", 2), (Show(log), log.Matches));
        Assert.Empty(Read("\e[31mred", "31m").Lines);
    }

    [Fact]
    public void Reading_from_the_middle_starts_with_a_whole_line()
    {
        var log = new FollowedLog(90, "");
        log.Append("rest\nline\n"u8);

        Assert.Equal(("line", 100), (Show(log), log.Offset));
    }

    [Theory, InlineData("\n"), InlineData("xxxxxxxx"), InlineData("\e[1ma\e[0mb")]
    public void Only_a_bounded_end_is_kept(string unit)
    {
        var log = Read(string.Concat(Enumerable.Repeat(unit, 60_000)) + "last\n");

        Assert.True(log.HasDroppedLines);
        Assert.InRange(log.Lines.Sum(line => line.Weight), 1, FollowedLog.WeightMax);
        Assert.EndsWith("last", log.Lines.Last().Text);
    }

    [Fact]
    public void Any_output_in_any_chunks_gives_the_same_valid_text() =>
        Gen.Select(Gen.Int[0, Parts.Length - 1].Select(i => Parts[i]).Array[0, 80], Gen.Int[1, 7]).Sample((parts, size) =>
        {
            var log = new FollowedLog(0, "");
            foreach (var chunk in Encoding.UTF8.GetBytes(string.Concat(parts)).Chunk(size))
            {
                log.Append(chunk);
            }

            Assert.Equal(Show(Read(string.Concat(parts))), Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(Show(log))));
            Assert.All(log.Lines, line => Assert.Equal(line.Text, string.Concat(line.Runs("M").Select(run => run.Text))));
        });

    private static FollowedLog Read(string output, string search = "")
    {
        var log = new FollowedLog(0, search);
        log.Append(Encoding.UTF8.GetBytes(output));
        return log;
    }

    private static string Show(FollowedLog log) => string.Join('|', log.Lines.Select(line => string.Concat(line.Runs(log.Search)
        .Select(run => run.IsMatch ? $"[{run.Text}]" : run.Style.ToCss() is { } css ? $"{{{css}{run.Text}}}" : run.Text))));
}
