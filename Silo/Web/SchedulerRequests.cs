using MesosOrleans.Audit;
using MesosOrleans.Pages;
using MudBlazor;

namespace MesosOrleans.Silo.Web;

/// <summary>What all changes of services and jobs share: the question, the viewer's checks and the report of the outcome.</summary>
internal sealed partial class SchedulerRequests(
    IDialogService dialogs, ISnackbar messages, Viewer viewer, AuditLog audit, ILogger<SchedulerRequests> log)
{
    public static readonly DialogOptions Dialog = new()
    {
        MaxWidth = MaxWidth.ExtraSmall,
        FullWidth = true,
        CloseOnEscapeKey = true,
        DefaultFocus = DefaultFocus.FirstChild,
    };

    public async Task<bool> Confirm(string title, string question, string yes) =>
        await dialogs.ShowMessageBoxAsync(title, question, yesText: yes, cancelText: "Cancel", options: Dialog) == true;

    /// <summary>Asks, and then sends the request.</summary>
    public async Task Ask(string what, string question, string yes, Func<string?, Task<string?>> send)
    {
        if (await Confirm($"{what}?", question, yes))
        {
            await Send(what, send);
        }
    }

    /// <param name="what">Such as "Restart /web".</param>
    /// <param name="send">Takes the principal, whose ACLs the scheduler checks. Returns why the request was refused, or null.</param>
    public async Task Send(string what, Func<string?, Task<string?>> send)
    {
        try
        {
            // The ACLs may have changed while a dialog was open.
            var refusal = viewer.Refusal ?? await send(viewer.Principal);
            LogAsked(log, viewer.Principal ?? "(nobody)", what, refusal ?? "accepted");
            audit.RecordFromWebUi(viewer.Principal, what, refusal is null ? AuditEntry.Accepted : AuditEntry.Refused);
            Report(what, refusal);
        }
        catch (Exception e)
        {
            LogFailed(log, what, e);
            audit.RecordFromWebUi(viewer.Principal, what, AuditEntry.Unknown);
            Report(what, $"the outcome is unknown, so check before you retry. {e.Message}");
        }
    }

    public void Report(string what, string? refusal) =>
        messages.Add(ResourceText.Sentence($"{what}: {refusal ?? "accepted"}"), refusal is null ? Severity.Success : Severity.Error);

    [LoggerMessage(4213, LogLevel.Information, "{Principal} asked in the web UI: {What}: {Outcome}")]
    private static partial void LogAsked(ILogger log, string principal, string what, string outcome);

    [LoggerMessage(4214, LogLevel.Warning, "{What} was asked for in the web UI, and the outcome is unknown")]
    private static partial void LogFailed(ILogger log, string what, Exception reason);
}
