using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.FileTrees;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Oci;

/// <summary>A task keeps exchanging one of its directories with a link to the machine's files, while root works there.</summary>
public sealed class SwappedLinkTests : IDisposable
{
    private const int CurrentDirectory = -100, Exchange = 2;

    private readonly TemporaryFolder _folder = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly Thread _swapper;

    public SwappedLinkTests()
    {
        Directory.CreateDirectory(Machine);
        File.WriteAllText($"{Machine}/passwd", "the machine's");
        _swapper = new Thread(Swap);
        _swapper.Start();
    }

    private string Machine => $"{_folder.Path}/machine";

    private string Root => $"{_folder.Path}/root";

    public void Dispose()
    {
        _stop.Cancel();
        _swapper.Join();
        _stop.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void The_removal_of_a_tree_deletes_nothing_behind_the_link()
    {
        for (var round = 0; round < 500; round++)
        {
            MakeRoot();
            while (Directory.Exists(Root)) Record.Exception(() => TreeEraser.Delete(Root));
        }

        Assert.True(File.Exists($"{Machine}/passwd"));
    }

    [Fact]
    public void The_read_of_an_images_file_returns_nothing_from_behind_the_link()
    {
        MakeRoot();
        HashSet<string> texts = [];

        for (var round = 0; round < 10_000; round++) Record.Exception(() => texts.Add(BundleStore.TextOf(Root, "etc/passwd")));

        Assert.DoesNotContain("the machine's", texts);
    }

    [DllImport("libc")]
    private static extern int renameat2(int fromDirectory, byte[] from, int toDirectory, byte[] to, int flags);

    private void MakeRoot()
    {
        var draft = $"{_folder.Path}/draft";
        Directory.CreateDirectory($"{draft}/etc");
        File.WriteAllText($"{draft}/etc/passwd", "the image's");
        File.CreateSymbolicLink($"{draft}/link", Machine);
        Directory.Move(draft, Root);
    }

    private void Swap()
    {
        var directory = Encoding.UTF8.GetBytes($"{Root}/etc\0");
        var link = Encoding.UTF8.GetBytes($"{Root}/link\0");
        while (!_stop.IsCancellationRequested) _ = renameat2(CurrentDirectory, directory, CurrentDirectory, link, Exchange);
    }
}
