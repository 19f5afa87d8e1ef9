using System.Security.Cryptography;
using MesosOrleans.Audit;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Exec;
using MesosOrleans.Protocol;
using Microsoft.Extensions.DependencyInjection;

namespace MesosOrleans.Slaves;

internal sealed partial class SlaveGrain
{
    private ExecTickets Tickets => field ??= new();

    async Task<bool> IInternalSlaveGrain.IsDriver(FrameworkId framework, string pid, string source, string? key) =>
        Machine?.Users.Contains(framework) == true && Machine.Foreign?.IsIsolated(framework) != true
        && await GrainFactory.InternalFramework(framework).IsDriver(pid, source, key);

    Task<string?> IInternalSlaveGrain.IssueTicket(string principal)
    {
        var ticket = _channels.Agent is null ? null : RandomNumberGenerator.GetHexString(64);
        if (ticket is not null) Tickets.Add(ticket, principal, _time.GetUtcNow());
        return Task.FromResult(ticket);
    }

    Task<ExecRights> IInternalSlaveGrain.AuthorizeExec(ExecQuestion question)
    {
        var principal = question.Ticket is { } ticket ? Tickets.Redeem(ticket, _time.GetUtcNow()) : question.Principal;
        if (principal is null && question.Ticket is not null)
            return Task.FromResult(new ExecRights(null, ExecActions.None, "the ticket is unknown, used or expired; get a new one"));

        var authenticates = ServiceProvider.GetRequiredService<AuthenticationSettings>();
        var acls = ServiceProvider.GetRequiredService<AuthorizationService>();
        var credentials = ServiceProvider.GetRequiredService<CredentialsSource>();
        var access = new ExecAccess(
            authenticates.Frameworks || authenticates.Http, _settings.RootSubmissions, acls.WouldAllow,
            name => credentials.Find(name) is not null)
        {
            Sight = acls.ViewOf(principal).Rights,
        };
        var rights = access.Decide(principal, question.User, question.Roles);
        Audit(question, principal, rights);
        return Task.FromResult(rights with { LoginMark = principal is null ? null : credentials.MarkOfUser(principal) });
    }

    private void Audit(ExecQuestion question, string? principal, ExecRights rights)
    {
        if (question.Call == ExecActions.None) return;

        ServiceProvider.GetService<AuditLog>()?.Record(new()
        {
            Principal = principal,
            Account = question.Ticket is null ? $"/agents/{Id}" : null,
            Source = $"agent {Id}",
            Action = $"exec {question.Call}",
            Target = $"{question.Executor} task_user={question.User}".TrimStart(),
            Result = rights.Allowed.HasFlag(question.Call) ? AuditEntry.Accepted : AuditEntry.Refused,
        });
    }
}
