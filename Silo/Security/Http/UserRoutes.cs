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
            ("DELETE", [var name]) => ApiRequest.Json(await Remove(name)),
            _ => throw request.NoRoute(),
        };
    }

    private static UserAnswer Describe(StoredUser user) => new(user.Name, user.Kind, user.Roles, user.UnixUsers);

    private async Task<UserAnswer> Add(StoredUser user)
    {
        var problem = user.Roles.Concat(user.UnixUsers).Any(string.IsNullOrEmpty) ? "a role or a Unix user is empty"
            : AccessRules.ValidateUser(user)
                ?? user.Roles.Select(access.ValidateRole).FirstOrDefault(error => error is not null);
        if (problem is not null) throw new ApiException(422, problem);
        var view = await store.Change(state => credentials.Find(user.Name) is null
            ? state with { Users = state.Users.Add(user) }
            : throw new ApiException(409, $"User '{user.Name}' exists; to change its rights or secret, remove it and add it again"));
        await request.Publish($"Added the {user.Kind} {user.Name}.");
        var login = view.Find(user.Name)!;
        return Describe(user) with { Secret = login.Secret, Code = view.Format(JoinToken.Login, login) };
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
