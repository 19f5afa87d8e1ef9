using System.Text;
using MesosOrleans.Linux;
using Xunit;

namespace MesosOrleans.Tests.Unit.Hosting;

public sealed class HiddenArgumentsTests
{
    [Fact]
    public void Empty_and_long_words_arrive_whole_among_other_variables()
    {
        string[] words = ["", "W=x", "a" + string.Concat(Enumerable.Repeat("😀", 40_000)), new('x', (128 << 10) - 1), ""];

        var entries = HiddenArguments.Encode(words).ToList();

        Assert.All(entries, entry => Assert.InRange(Encoding.UTF8.GetByteCount(entry), 0, (128 << 10) - 1));
        Assert.Equal(words, HiddenArguments.Decode(Encoding.UTF8.GetBytes($"_W=1\0{string.Join('\0', entries)}\0_C=2\0")));
    }
}
