using Microsoft.Playwright;
using Xunit;

namespace MesosOrleans.Tests.Ui;

/// <summary>A window of the browser on one cluster. It remembers what went wrong in the page, and what the page asked for elsewhere.</summary>
public sealed class Window : IAsyncDisposable
{
    /// <summary>In milliseconds. It only ends a test that hangs: a new silo on a busy machine is slow to serve its first page.</summary>
    private const float Limit = 120_000;

    /// <summary>For opening and closing, which Playwright waits for without end: a test that hangs there would not say where.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly IBrowserContext _context;
    private readonly string _screenshots;
    private readonly List<string> _problems = [];

    private Window(IBrowserContext context, IPage page, string screenshots)
    {
        (_context, Page, _screenshots) = (context, page, screenshots);
        page.SetDefaultTimeout(Limit);
        Assertions.SetDefaultExpectTimeout(Limit);
        page.Console += (_, message) =>
        {
            if (message.Type == "error")
                _problems.Add(message.Text);
        };
        page.PageError += (_, error) => _problems.Add(error);
    }

    public IPage Page { get; }

    /// <summary>What the page complained of.</summary>
    public IReadOnlyList<string> Problems => [.. _problems];

    public static async Task<Window> Of(IBrowserContext context, string screenshots) => new(context, await context.NewPageAsync().WaitAsync(Patience), screenshots);

    /// <summary>Goes to a page and waits until it answers to what is done in it, not only looks like it.</summary>
    public async Task Go(string path)
    {
        await Page.GotoAsync(path);
        await Live();
    }

    /// <summary>Goes on to another page of the UI without loading anything, as a link there does, and waits until it is there.</summary>
    public async Task Turn(string path, string title)
    {
        await Page.EvaluateAsync("path => Blazor.navigateTo(path)", path);
        await Sees(Page.GetByRole(AriaRole.Heading, new() { Level = 1 }).And(Page.GetByText(title)));
    }

    /// <summary>Waits until the page is connected with its silo.</summary>
    public Task Live() => Assertions.Expect(Page.Locator("html")).ToHaveAttributeAsync("data-live", "yes");

    /// <summary>Waits until this is seen.</summary>
    public static Task Sees(ILocator what) => Assertions.Expect(what.First).ToBeVisibleAsync();

    /// <summary>Waits until this text is seen.</summary>
    public Task Reads(string text) => Sees(Page.Locator("main").GetByText(text));

    /// <summary>Looks only at the followed file, because the page also holds the command that wrote it.</summary>
    public Task ReadsInFile(string text) => Assertions.Expect(Page.Locator("pre.file")).ToContainTextAsync(text);

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public ILocator Link(string name) => Page.Locator("main").GetByRole(AriaRole.Link, new() { Name = name, Exact = true });

    /// <summary>Waits until this is seen no more.</summary>
    public static Task SeesNo(ILocator what) => Assertions.Expect(what).ToHaveCountAsync(0);

    /// <summary>The colour behind everything.</summary>
    public Task<string> Background() => Page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");

    public Task Picture(string name) => Page.ScreenshotAsync(new() { Path = Path.Combine(_screenshots, $"{name}.png"), Animations = ScreenshotAnimations.Disabled });

    /// <summary>Takes a picture, and a dark one at a phone's width, which the page must fit.</summary>
    public async Task Pictures(string name)
    {
        var size = Page.ViewportSize!;
        await Picture(name);
        await Page.SetViewportSizeAsync(390, 844);
        await Sees(Page.Locator(".mud-drawer-close-responsive-md-left"));
        await Button("Dark colours").ClickAsync();
        await Sees(Button("Light colours"));
        await Picture($"{name}-phone-dark");
        await IsNoWiderThanItsWindow();
        await Button("Light colours").ClickAsync();
        await Page.SetViewportSizeAsync(size.Width, size.Height);

        // The silo opens the menu a moment later, and that moves whatever a test is about to click.
        await Sees(Page.Locator(".mud-drawer-open-responsive-md-left"));
    }

    public async Task IsNoWiderThanItsWindow()
    {
        var widths = await Page.EvaluateAsync<int[]>("[document.documentElement.scrollWidth, window.innerWidth]");
        Assert.True(widths[0] <= widths[1], $"{Page.Url} is {widths[0]} wide in a window of {widths[1]}");
    }

    public ValueTask DisposeAsync() => new(_context.CloseAsync().WaitAsync(Patience));
}
