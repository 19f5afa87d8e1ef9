using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Connection;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Tasks;

/// <summary>Says why a command waits for offers, once it has waited some seconds, and again when the reason is another.</summary>
internal sealed class WaitWatch(MasterHttp master, WaitQuery query, Func<bool> waits, Action<string> say) : IAsyncDisposable
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _ending = new();
    private Task _watching = Task.CompletedTask;

    public void Start() => _watching = Watch();

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    private async Task Watch()
    {
        var last = "";
        using var timer = new PeriodicTimer(Period);
        while (await timer.WaitForNextTickAsync(_ending.Token))
        {
            if (!waits())
            {
                continue;
            }

            var reason = await Reason();
            if (waits() && reason is not null && reason != last)
            {
                say($"waiting: {TerminalText.Escape(reason)}");
                last = reason;
            }
        }
    }

    private async Task<string?> Reason()
    {
        try
        {
            return await query.Ask(master, _ending.Token) is not { } answer ? "no offer fits yet, and this master cannot say why"
                : Cells.Of(answer, "waiting") == "yes" ? Cells.Of(answer, "summary")
                : null;
        }
        catch (CliException refused)
        {
            return $"the reason is unknown, because {refused.Message}";
        }
        catch (MasterUnreachableException)
        {
            return "the master does not answer";
        }
    }
}
