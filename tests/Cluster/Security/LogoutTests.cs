using System.Net;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Security;

public sealed class LogoutTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false });

    public void Dispose()
    {
        _http.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_logout_ends_a_copied_cookie_on_every_silo_and_after_a_restart_and_spares_other_logins()
    {
        var credentials = _folder.File("credentials", "ada s3cret");
        File.SetUnixFileMode(credentials, UnixFileMode.UserRead);
        await using var cluster = await TestSilos.Start(2, agents: 0, "--authenticate_http", $"--credentials={credentials}");
        var (first, second) = (cluster.AddressOf(0), cluster.AddressOf(1));
        var copied = await LogIn(first);
        var other = await LogIn(first);
        await Eventually.Holds("the second silo takes the cookie", () => IsLoggedIn(second, copied));

        Assert.Equal(HttpStatusCode.SeeOther, await Ask(HttpMethod.Post, first, "ui/logout", "Cookie", copied));

        Assert.False(await IsLoggedIn(second, copied));
        Assert.False(await IsLoggedIn(first, copied));
        var asToken = $"Bearer {copied.Split('=', 2)[1]}";
        Assert.Equal(HttpStatusCode.Unauthorized, await Ask(HttpMethod.Get, second, "master/session", "Authorization", asToken));

        cluster.Silos[1].Signal("TERM");
        await cluster.Silos[1].Exit();
        await cluster.StartSilo(1);
        second = cluster.AddressOf(1);
        Assert.False(await IsLoggedIn(second, copied));
        await Eventually.Holds("the other login goes on", () => IsLoggedIn(second, other));
        Assert.False(await IsLoggedIn(second, copied));
    }

    private async Task<string> LogIn(string silo)
    {
        using var form = new FormUrlEncodedContent([new("principal", "ada"), new("secret", "s3cret")]);
        using var answer = await _http.PostAsync($"http://{silo}/ui/login", form);
        return Assert.Single(answer.Headers.GetValues("Set-Cookie")).Split(';')[0];
    }

    private async Task<bool> IsLoggedIn(string silo, string cookie) =>
        await Ask(HttpMethod.Get, silo, "ui/session", "Cookie", cookie) == HttpStatusCode.NoContent;

    private async Task<HttpStatusCode> Ask(HttpMethod method, string silo, string path, string header, string value)
    {
        using var request = new HttpRequestMessage(method, $"http://{silo}/{path}");
        request.Headers.Add(header, value);
        using var answer = await _http.SendAsync(request);
        return answer.StatusCode;
    }
}
