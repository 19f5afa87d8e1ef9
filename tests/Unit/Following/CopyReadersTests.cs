using MesosOrleans.Cli.SandboxFiles;
using Xunit;

namespace MesosOrleans.Tests.Unit.Following;

public sealed class CopyReadersTests
{
    private static readonly HashSet<string> Listed = ["web"];
    private static readonly HashSet<string> Unlisted = [];

    [Fact]
    public void A_copy_that_returns_to_the_list_needs_a_new_reader_once_the_old_one_has_ended()
    {
        var readers = new CopyReaders();
        var reader = new TaskCompletionSource();
        readers.Add("web", reader.Task);

        readers.Observe(Unlisted);
        readers.Observe(Listed);
        Assert.True(readers.Has("web"));

        reader.SetResult();
        readers.Observe(Listed);
        Assert.False(readers.Has("web"));
    }

    [Fact]
    public void A_copy_that_never_left_or_stays_away_is_not_read_again()
    {
        var readers = new CopyReaders();
        readers.Add("web", Task.CompletedTask);

        readers.Observe(Listed);
        readers.Observe(Unlisted);
        readers.Observe(Unlisted);

        Assert.True(readers.Has("web"));
    }
}
