using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Silo.Services;

namespace MesosOrleans.Silo.Security.SignOn;

/// <summary>Serves <c>/v2/sso</c>. A group's name may hold slashes, so it is never part of the path.</summary>
internal sealed class SignOnRoutes(ApiRequest request, AccessStore store, ServiceAccess access)
{
    public async Task<IResult> Answer()
    {
        var group = request is { Method: "DELETE", Parts: ["groups"] } ? request.Value("name") : null;
        request.RefuseUnreadParameters();
        return (request.Method, request.Parts) switch
        {
            ("GET", []) => ApiRequest.Json(Describe((await store.Refresh()).State)),
            ("PATCH", []) => ApiRequest.Json(await Set(await request.Http.ReadBody<SignOnChange>())),
            ("DELETE", []) => ApiRequest.Json(await Remove()),
            ("PUT", ["groups"]) => ApiRequest.Json(await Map(await request.Http.ReadBody<UserRequest>())),
            ("DELETE", ["groups"]) => ApiRequest.Json(await Unmap(group ?? throw new ApiException(400, "Give name=GROUP"))),
            _ => throw request.NoRoute(),
        };
    }

    private static SignOnAnswer Describe(AccessState state)
    {
        UserAnswer[] groups = [.. (state.SignOn?.Groups ?? []).Select(one => new UserAnswer(one.Name, one.Kind, one.Roles, one.UnixUsers))];
        if (state.SignOn?.Provider is not { } provider) return new(null, groups);

        var addresses = AccessRules.MastersOf(state).Split(',').Select(address => new Uri($"https://{address}"));
        var origins = provider.Url is { } url ? [url] : addresses.Select(address => address.GetLeftPart(UriPartial.Authority));
        var shown = new ProviderAnswer(
            provider.Issuer, provider.ClientId, HasClientSecret: provider.SealedSecret is not null,
            HasProviderCa: provider.Authorities is not null, provider.Url, provider.Scopes, provider.NameClaim, provider.GroupsClaim,
            provider.LoginLifetime.TotalSeconds, [.. origins.Select(SignOnFlow.RedirectUri)]);
        return new(shown, groups);
    }

    private async Task<SignOnAnswer> Set(SignOnChange change)
    {
        var view = await store.Refresh();
        var seen = view.State.SignOn;
        var provider = ProviderSettings.Apply(seen?.Provider, change, view.Key);
        using var client = new OidcClient(provider, request.Http.RequestAborted);
        try
        {
            provider = provider with { Issuer = (await client.Discover()).Issuer };
        }
        catch (ApiException e)
        {
            throw new ApiException(409, $"{e.Message} Nothing was changed.");
        }

        view = await Change(settings => settings.Revision == (seen?.Revision ?? 0)
            ? settings with { Provider = provider }
            : throw new ApiException(409, "Another change came first; see 'mesos sso show'"));
        await request.Publish($"Set the login provider {provider.Issuer}.");
        return Describe(view.State);
    }

    private async Task<MessageAnswer> Remove()
    {
        await Change(settings =>
            settings.Provider is null ? throw new ApiException(409, "Single sign-on is off already") : settings with { Provider = null });
        return await request.Publish("Single sign-on is off, and its logins have ended. The groups' rights are kept.");
    }

    private async Task<MessageAnswer> Map(UserRequest wanted)
    {
        // The rules for a user's rights hold for a group's too, but not those for its name.
        var rights = AccessView.NewUser(await TeamRoutes.Expand(wanted with { Name = "group" }, store));
        UserRoutes.Validate(rights, access);
        await Change(settings => SignOnRules.ValidateGroup(wanted.Name, settings) is { } problem
            ? throw new ApiException(422, problem)
            : SignOnRules.Map(settings, new(wanted.Name, rights.Kind, rights.Roles, rights.UnixUsers)));
        return await request.Publish($"People in the group '{wanted.Name}' now log in with the rights of the kind {rights.Kind}.");
    }

    private async Task<MessageAnswer> Unmap(string name)
    {
        await store.Change(state => state.SignOn?.Groups.Any(group => group.Name == name) == true
            ? SignOnRules.Unmap(state, name, request.Now)
            : throw new ApiException(409, $"The group '{name}' has no rights; 'mesos sso show' lists those that have"));
        return await request.Publish($"The group '{name}' gives no rights any more.");
    }

    private Task<AccessView> Change(Func<StoredSignOn, StoredSignOn> change) =>
        store.Change(state => SignOnRules.Change(state, change, request.Now));
}
