using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Security.Http;

internal sealed class UserRoutes(ApiRequest request, AccessStore store, ServiceAccess access, CredentialsSource credentials)
{
    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json((await store.Refresh()).State.Users.Select(Describe).ToArray()),
            ("POST", []) => ApiRequest.Json(await Add(AccessView.NewUser(await request.Http.ReadBody<UserRequest>()))),
            ("PATCH", [var name]) => ApiRequest.Json(await Update(name, await request.Http.ReadBody<UserChange>())),
            ("DELETE", [var name]) => ApiRequest.Json(await Remove(name)),
            _ => throw request.NoRoute(),
        };
    }

    /// <summary>Serves <c>/v2/whoami</c>, also on a cluster without users.</summary>
    public static Task<IResult> WhoAmI(ApiRequest request)
    {
        request.RefuseUnreadParameters();
        if (request is not { Method: "GET", Parts: [] }) throw request.NoRoute();
        if (request.Principal is not { } name) return Task.FromResult(ApiRequest.Json(new UserAnswer("", "nobody", [], [])));

        var user = request.Http.RequestServices.GetService<SiloIdentity>()?.View.User(name);
        return Task.FromResult(ApiRequest.Json(user is null ? new UserAnswer(name, "principal", [], []) : Describe(user)));
    }

    private static UserAnswer Describe(StoredUser user) => new(user.Name, user.Kind, user.Roles, user.UnixUsers);

    private static UserAnswer DescribeWithSecret(AccessView view, StoredUser user)
    {
        var login = view.Find(user.Name)!;
        return Describe(user) with { Secret = login.Secret, Code = view.Format(JoinToken.Login, login) };
    }

    private void Validate(StoredUser user)
    {
        var problem = user.Roles.Concat(user.UnixUsers).Any(string.IsNullOrEmpty) ? "a role or a Unix user is empty"
            : AccessRules.ValidateUser(user)
                ?? user.Roles.Select(access.ValidateRole).FirstOrDefault(error => error is not null);
        if (problem is not null) throw new ApiException(422, problem);
    }

    private async Task<UserAnswer> Add(StoredUser user)
    {
        Validate(user);
        var view = await store.Change(state => credentials.Find(user.Name) is null
            ? state with { Users = state.Users.Add(user) }
            : throw new ApiException(409, $"User '{user.Name}' exists; 'mesos user update' changes its rights or secret"));
        await request.Publish($"Added the {user.Kind} {user.Name}.");
        return DescribeWithSecret(view, user);
    }

    private async Task<UserAnswer> Update(string name, UserChange change)
    {
        if (change == new UserChange()) throw new ApiException(422, "give --kind, --roles, --unix_users or --new_secret");

        var edit = new UserEdit(change.Kind, change.Roles, change.UnixUsers, change.NewSecret ? AccessView.NewSalt() : null);
        StoredUser? user = null;
        var view = await store.Change(state =>
        {
            var before = state.Users.FirstOrDefault(one => one.Name == name) ?? throw ApiException.NotFound("User", name);
            user = UserRules.Edit(before, edit, request.Now);
            Validate(user);
            return UserRules.Replace(state, before, user).OrThrow();
        });
        await request.Publish($"Updated the {user!.Kind} {name}.");
        return change.NewSecret ? DescribeWithSecret(view, user) : Describe(user);
    }

    private async Task<MessageAnswer> Remove(string name)
    {
        await store.Change(state => state.Users.RemoveAll(user => user.Name == name) switch
        {
            var rest when rest.Length == state.Users.Length => throw ApiException.NotFound("User", name),
            var rest when rest.Any(user => user.Kind == StoredUser.Operator) =>
                state with { Users = rest, RemovedUsers = state.RemovedUsers.Add(state.Users.First(user => user.Name == name).Salt) },
            _ => throw new ApiException(409, $"'{name}' is the last operator; add another one first"),
        });
        return await request.Publish($"Removed the user {name}. Its services and jobs go on.");
    }
}
