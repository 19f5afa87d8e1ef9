using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Audit;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security.Http;
using Microsoft.AspNetCore.Http.HttpResults;

namespace MesosOrleans.Silo.Security.SignOn;

/// <summary>Sends a browser to the provider, and on its return gives it a session, or a code for <c>mesos login</c>.</summary>
internal sealed partial class SignOnFlow(
    SiloIdentity identity, AccessStore store, SiloSyncService sync, SessionCookie session,
    AuditLog audit, TimeProvider time, ILogger<SignOnFlow> log) : IDisposable
{
    /// <summary>One value serves all tabs of a browser, so logins that nobody finishes leave no pile of cookies.</summary>
    private const string BrowserCookie = "__Host-mesos-browser";

    private const string Moved = "moved";
    private const int BrowserLength = 32, MaxPageLength = 500;

    /// <summary>A stranger can begin logins, and must not make the silo flood the provider.</summary>
    private const int MaxProviderCalls = 16;

    /// <summary>These are apart, so that a stranger's new logins do not hold up a person who returns from the provider.</summary>
    private readonly SemaphoreSlim _beginnings = new(MaxProviderCalls), _returns = new(MaxProviderCalls);

    public static string RedirectUri(string origin) => origin + LoginPage.CallbackPath;

    /// <summary>A null page asks for a code.</summary>
    public Task<IResult> Begin(HttpContext http, string? page) => Answer(http, page, async provider =>
    {
        // The cookie must be set at the address to which the provider returns. Behind a proxy, the silo may never see that address.
        if (provider.Url is { } url && url != OriginOf(http) && !http.Request.Query.ContainsKey(Moved))
        {
            return TypedResults.Redirect($"{url}{http.Request.Path}{http.Request.QueryString.Add(Moved, "true")}");
        }

        var wanted = page?.Length > MaxPageLength ? LoginPage.Wanted(null) : page;
        var login = PendingLogin.Begin(MarkBrowser(http), provider, wanted, time.GetUtcNow());
        var state = login.Seal(identity.View.Key);
        var link = await Call(_beginnings, http, provider, client => client.Authorize(login, state, ReturnAddress(http, provider)));
        return TypedResults.Redirect(link);
    });

    public Task<IResult> Finish(HttpContext http)
    {
        var login = PendingLogin.Open(http.Request.Query["state"].ToString(), identity.View.Key);
        return Answer(http, login is null ? LoginPage.Wanted(null) : login.Page, async provider =>
        {
            if (login is null || login.Provider != provider.Id || login.Expires < time.GetUtcNow())
            {
                throw new ApiException(400, "This login is too old, or was not begun here. Try again.");
            }

            // Without this, a link could log its reader in as somebody else.
            if (http.Request.Cookies[BrowserCookie] != login.Browser)
            {
                throw new ApiException(400, "This login was begun in another browser, or its cookie is blocked. Try again.");
            }

            var code = ReadCode(http.Request.Query);
            var secret = SecretOf(provider);
            var claims = await Call(_returns, http, provider, client => client.Redeem(login, code, ReturnAddress(http, provider), secret));
            var user = await Admit(http, provider, claims);
            return login.Page is null ? ShowCode(http, user) : StartSession(http, user, login.Page);
        });
    }

    public void Dispose()
    {
        _beginnings.Dispose();
        _returns.Dispose();
    }

    private static async Task<T> Call<T>(SemaphoreSlim slots, HttpContext http, StoredProvider provider, Func<OidcClient, Task<T>> call)
    {
        await slots.WaitAsync(http.RequestAborted);
        try
        {
            using var client = new OidcClient(provider, http.RequestAborted);
            return await call(client);
        }
        finally
        {
            slots.Release();
        }
    }

    private static string SourceOf(HttpContext http) => AccessRules.Normalize($"{http.Connection.RemoteIpAddress}")[0];

    private static string OriginOf(HttpContext http) => $"https://{http.Request.Host}";

    private static string ReturnAddress(HttpContext http, StoredProvider provider) => RedirectUri(provider.Url ?? OriginOf(http));

    private static string MarkBrowser(HttpContext http)
    {
        var browser = http.Request.Cookies[BrowserCookie] is { Length: BrowserLength } known && known.All(char.IsAsciiHexDigit)
            ? known
            : RandomNumberGenerator.GetHexString(BrowserLength);
        var options = new CookieOptions { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Lax, MaxAge = PendingLogin.Lifetime };
        http.Response.Cookies.Append(BrowserCookie, browser, options);
        return browser;
    }

    private static string ReadCode(IQueryCollection query)
    {
        if (query["code"] is [{ Length: > 0 } code]) return code;

        var said = $"{query["error"]} {query["error_description"]}".Trim();
        throw new ApiException(403, $"The provider has not logged you in: {(said == "" ? "it has sent no code" : said)}.");
    }

    /// <summary>Shows a failure on the login page, where a local user can still log in. No failure redirects, so none can loop.</summary>
    private async Task<IResult> Answer(HttpContext http, string? page, Func<StoredProvider, Task<IResult>> step)
    {
        if (identity.View.State.SignOn?.Provider is not { } provider)
        {
            return LoginEndpoints.Page(http, page, "This cluster has no single sign-on. An operator can set it up with 'mesos sso'.", 404);
        }

        try
        {
            return await step(provider);
        }
        catch (ApiException e)
        {
            LogFailed(log, SourceOf(http), Terminal.TerminalText.Escape(AuditTargets.Clean(e.Message)));
            return LoginEndpoints.Page(http, page, e.Message, e.Status, wantsCode: page is null);
        }
        catch (Exception e) when (ApiEndpoints.IsOutage(e))
        {
            var problem = "The cluster's registry does not answer, so it cannot store your login. Try again in a moment.";
            return LoginEndpoints.Page(http, page, problem, 503, wantsCode: page is null);
        }
    }

    private string? SecretOf(StoredProvider provider)
    {
        if (provider.SealedSecret is null) return null;

        var secret = identity.Keys.Open(provider.SealedSecret, OidcClient.SecretContext)
            ?? throw new ApiException(503, "No cluster key opens the client's secret. An operator must give it to 'mesos sso set' again.");
        return Encoding.UTF8.GetString(secret);
    }

    private async Task<string> Admit(HttpContext http, StoredProvider provider, SignOnClaims claims)
    {
        var person = claims.Identify(provider);
        string? user = null;
        await store.Change(state =>
        {
            var result = SignOnRules.LogIn(state, provider.Id, person, AccessView.NewSalt(), time.GetUtcNow()).OrThrow();
            user = result.User;
            return result.State;
        });
        if (user is null) throw new ApiException(403, claims.DescribeRefusal(provider));

        // The next request may reach another silo.
        await sync.Spread();
        var admitted = identity.View.User(user);
        audit.Record(new()
        {
            Principal = user,
            Source = SourceOf(http),
            Action = "single sign-on",
            Target = $"subject={person.Subject} kind={admitted?.Kind} groups={string.Join(',', admitted?.Login?.Groups ?? [])}",
            Result = AuditEntry.Accepted,
        });
        return user;
    }

    private ContentHttpResult ShowCode(HttpContext http, string user)
    {
        var view = identity.View;
        var secret = view.Find(user) ?? throw new ApiException(403, "Your login has just been ended. Try again.");
        var code = view.Format(JoinToken.Login, secret);
        var page = LoginPage.RenderCode(LoginEndpoints.ClusterName(http), user, code, view.User(user)!.Login!.Expires);
        return TypedResults.Content(page, "text/html; charset=utf-8");
    }

    private StatusCodeHttpResult StartSession(HttpContext http, string user, string page)
    {
        session.Begin(http, user);
        return LoginEndpoints.SeeOther(http, page);
    }

    [LoggerMessage(7350, LogLevel.Warning, "A single sign-on from {Source} has failed: {Reason}")]
    private static partial void LogFailed(ILogger log, string source, string reason);
}
