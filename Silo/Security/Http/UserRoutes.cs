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
            ("GET", []) => ApiRequest.Json((await store.Refresh()).Users.Select(Describe).ToArray()),
            ("POST", []) => ApiRequest.Json(await Add(await request.Http.ReadBody<UserRequest>())),
            ("PATCH", [var name]) => ApiRequest.Json(await Update(name, await request.Http.ReadBody<UserChange>())),
            ("PATCH", ["sso", _]) => throw new ApiException(409, "A user of single sign-on has the rights of its groups, which "
                + "'mesos sso map' changes. 'mesos user remove' ends its login"),
            ("DELETE", [_] or ["sso", _]) => ApiRequest.Json(await Remove(string.Join('/', request.Parts))),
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

    /// <exception cref="ApiException">The name or the rights are not valid.</exception>
    public static void Validate(StoredUser user, ServiceAccess access)
    {
        var problem = user.Roles.Concat(user.UnixUsers).Any(string.IsNullOrEmpty) ? "a role or a Unix user is empty"
            : AccessRules.ValidateUser(user)
                ?? user.Roles.Select(access.ValidateRole).FirstOrDefault(error => error is not null);
        if (problem is not null) throw new ApiException(422, problem);
    }

    private static UserAnswer Describe(StoredUser user) =>
        new(user.Name, user.Kind, user.Roles, user.UnixUsers, LoginExpires: user.Login?.Expires);

    private static UserAnswer DescribeWithSecret(AccessView view, StoredUser user)
    {
        var login = view.Find(user.Name)!;
        return Describe(user) with { Secret = login.Secret, Code = view.Format(JoinToken.Login, login) };
    }

    private async Task<UserAnswer> Add(UserRequest wanted)
    {
        var user = AccessView.NewUser(await TeamRoutes.Expand(wanted, store));
        Validate(user, access);
        var view = await store.Change(state => credentials.Find(user.Name) is null
            ? UserRules.Add(state, user)
            : throw new ApiException(409, $"User '{user.Name}' exists; 'mesos user update' changes its rights or secret"));
        await request.Publish($"Added the {user.Kind} {user.Name}.");
        return DescribeWithSecret(view, user);
    }

    private async Task<UserAnswer> Update(string name, UserChange change)
    {
        if (change == new UserChange()) throw new ApiException(422, "give --kind, --team, --roles, --unix_users or --new_secret");

        var rights = await TeamRoutes.Expand(new(name, StoredUser.Member, change.Roles, change.UnixUsers, change.Team), store);
        var edit = new UserEdit(change.Kind, rights.Roles, rights.UnixUsers, change.NewSecret ? AccessView.NewSalt() : null);
        StoredUser? user = null;
        var view = await store.Change(state =>
        {
            var before = state.Users.FirstOrDefault(one => one.Name == name) ?? throw ApiException.NotFound("User", name);
            user = UserRules.Edit(before, edit, request.Now);
            Validate(user, access);
            return UserRules.Replace(state, before, user).OrThrow();
        });
        await request.Publish($"Updated the {user!.Kind} {name}.");
        return change.NewSecret ? DescribeWithSecret(view, user) : Describe(user);
    }

    private async Task<MessageAnswer> Remove(string name)
    {
        await store.Change(state =>
        {
            var user = state.Users.FirstOrDefault(one => one.Name == name) ?? throw ApiException.NotFound("User", name);
            return UserRules.Remove(state, user).OrThrow();
        });
        var isOfProvider = name.StartsWith(SignOnRules.Prefix, StringComparison.Ordinal);
        var warning = isOfProvider ? " It can log in again for as long as the provider has it in a group with rights." : "";
        return await request.Publish($"Removed the user {name}. Its services and jobs go on.{warning}");
    }
}
