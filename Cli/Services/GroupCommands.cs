using System.Net;
using MesosOrleans.Api;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Http;

namespace MesosOrleans.Cli.Services;

/// <summary>What a command of services or jobs does with the name of another kind of work.</summary>
internal static class GroupCommands
{
    /// <summary>Runs the command. If its name is unknown, it runs <paramref name="forGroup"/> or says what the name is.</summary>
    public static Func<ServiceSession, Task> OrOtherKind(
        string kind, Func<ServiceSession, Task> command, Func<ServiceSession, WorkGroup, Task>? forGroup = null) => async session =>
    {
        try
        {
            await command(session);
        }
        catch (SiloException e) when (e.Status == HttpStatusCode.NotFound && session.Values.Positional is [var name, ..])
        {
            if (await FindGroupInstead(session, kind, name) is not { } group) throw;
            if (forGroup is null) throw CliException.Refusal(RefusalCodes.Invalid, group.Advice());

            await forGroup(session, group);
        }
    };

    public static Task Status(ServiceSession session, WorkGroup group)
    {
        session.Print(group.Text(), group.Json());
        return Task.CompletedTask;
    }

    public static Task Stop(ServiceSession session, WorkGroup group) =>
        throw CliException.Refusal(RefusalCodes.Invalid, $"'{group.Name}' is a group; add --group to delete all its services and jobs");

    /// <summary>A project may have its team's name, and its removal must not take the team's other work by surprise.</summary>
    public static async Task ProtectTeam(ServiceSession session)
    {
        if (session.Master.Credential is null || session.Values.Get(ServiceCommands.Force)) return;
        if (!(await session.Read<NameAnswer>($"names/{session.Name}")).IsTeam) return;

        throw CliException.Refusal(
            RefusalCodes.Conflict, $"'{session.Work}' is the group of your whole team: add --force to remove all of its work");
    }

    /// <summary>Returns null if the name is of the expected kind or of none. It throws for a job in place of a service, and back.</summary>
    private static async Task<WorkGroup?> FindGroupInstead(ServiceSession session, string kind, string name)
    {
        if (await session.Find($"{kind}s/{session.Name}") is not null) return null;

        var other = kind == "job" ? "service" : "job";
        if (await session.Find($"{other}s/{session.Name}") is not null)
        {
            throw CliException.Refusal(RefusalCodes.NotFound, $"'{name}' is a {other}; 'mesos {other} --help' lists its commands");
        }

        return await WorkGroup.Find(session.Work, session.Get);
    }
}
