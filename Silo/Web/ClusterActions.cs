using MesosOrleans.Audit;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MudBlazor;

namespace MesosOrleans.Silo.Web;

/// <summary>What people can do to the cluster from a page; each asks first, and says what came of it.</summary>
internal sealed partial class ClusterActions(
    IGrainFactory grains, IDialogService dialogs, ISnackbar messages, Viewer viewer, AuditLog audit, ILogger<ClusterActions> log)
{
    private static readonly DialogOptions Asking = new() { MaxWidth = MaxWidth.ExtraSmall, FullWidth = true, CloseOnEscapeKey = true, DefaultFocus = DefaultFocus.FirstChild };

    /// <summary>Whether anything may be done from here; a page shows no button otherwise.</summary>
    public bool AreOffered => viewer.MayAct;

    /// <summary>Every team sees the framework of services, but only an operator may end it.</summary>
    public bool OffersShutdown(FrameworkInfo framework) => AreOffered && (!WorkOwner.IsShared(framework) || viewer.MayEndAllServices);

    /// <summary>Ends a task, as <c>mesos kill</c> does.</summary>
    public Task Kill(TaskSummary task) => Do(
        "Kill this task?", $"Task {task.TaskId} will be killed. Its framework may start a replacement.", "Kill the task",
        $"Task {task.TaskId}", $"{task.TaskId}", () => grains.Framework(task.FrameworkId).KillTask(task.TaskId, viewer.Principal));

    /// <summary>Ends a framework with all its tasks.</summary>
    public Task Shutdown(FrameworkInfo framework, int tasks) => Do(
        "Shut this framework down?",
        $"Framework {framework.Name} ends for good, and {(tasks == 1 ? "its task" : $"its {tasks} tasks")} with it. Its scheduler cannot come back under this ID.", "Shut the framework down",
        $"Framework {framework.Name}", $"{framework.Id}",
        async () => await grains.Framework(framework.Id!.Value).Shutdown(viewer.Principal) == Receipt.Taken);

    private async Task Do(string title, string question, string yes, string subject, string id, Func<Task<bool>> act)
    {
        if (!AreOffered || await dialogs.ShowMessageBoxAsync(title, question, yesText: yes, cancelText: "Cancel", options: Asking) != true)
        {
            return;
        }

        var result = AuditEntry.Refused;
        try
        {
            LogActs(log, viewer.Principal ?? "(nobody)", yes, subject);
            if (await act())
            {
                result = AuditEntry.Accepted;
                messages.Add($"{subject} is stopping.", Severity.Success);
            }
            else
            {
                messages.Add($"{subject} has already ended.", Severity.Info);
            }
        }
        catch (NotAuthorizedException refused)
        {
            messages.Add($"{subject}: {refused.Message}", Severity.Error);
        }
        catch (Exception e)
        {
            LogFailed(log, yes, subject, e);
            messages.Add($"{subject}: the outcome is unknown. {e.Message} Check its state before you retry.", Severity.Error);
            result = AuditEntry.Unknown;
        }

        audit.RecordFromWebUi(viewer.Principal, $"{yes} {id}", result);
    }

    [LoggerMessage(4211, LogLevel.Information, "Asked for in the web UI by {Principal}: {What}: {Subject}")]
    private static partial void LogActs(ILogger log, string principal, string what, string subject);

    [LoggerMessage(4212, LogLevel.Warning, "Asked for in the web UI, and the outcome is unknown: {What}: {Subject}")]
    private static partial void LogFailed(ILogger log, string what, string subject, Exception reason);
}
