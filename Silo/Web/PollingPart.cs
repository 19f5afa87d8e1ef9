using Microsoft.AspNetCore.Components;

namespace MesosOrleans.Silo.Web;

/// <summary>A component that reads its own data for as long as it is shown. Give it a key, so that a new subject gets a new one.</summary>
public abstract class PollingPart : ComponentBase, IDisposable
{
    private readonly CancellationTokenSource _stop = new();

    [Inject]
    internal TimeProvider Time { get; set; } = null!;

    /// <summary>Why the last read failed, as a sentence. Null if it succeeded.</summary>
    protected string? Problem { get; private set; }

    protected virtual TimeSpan Interval => TimeSpan.FromSeconds(1);

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>Runs on the renderer's context, so it may change the component's fields.</summary>
    protected abstract Task Poll(CancellationToken stop);

    // Prerendering does not call this, so a slow agent never delays a page.
    protected override void OnAfterRender(bool firstRender)
    {
        if (firstRender && !_stop.IsCancellationRequested)
        {
            _ = Run(_stop.Token);
        }
    }

    private async Task Run(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await Poll(stop);
                Problem = null;
            }
            catch (Exception e)
            {
                Problem = MesosOrleans.Pages.ResourceText.Sentence(e.Message);
            }

            StateHasChanged();
            await Task.Delay(Interval, Time, stop);
        }
    }
}
