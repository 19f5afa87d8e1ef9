using System.Net;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>The page that asks who somebody is. It needs nothing else of the silo, since nothing else is answered before. Pure.</summary>
internal static class LoginPage
{
    public const string Path = "/ui/login";

    /// <summary>These begin a single sign-on, for a session or for a code, and take the provider's answer.</summary>
    public const string SignOnPath = Path + "/sso", CodePath = Path + "/code", CallbackPath = Path + "/callback";

    private const string Start = "/ui";

    /// <summary>Where it is, for who shall come back to an address afterwards.</summary>
    public static string AddressFor(string wanted) => $"{Path}?to={Uri.EscapeDataString(Wanted(wanted))}";

    public static string SignOnAddressFor(string? wanted) => $"{SignOnPath}?to={Uri.EscapeDataString(Wanted(wanted))}";

    /// <summary>The address within the pages that was wanted; the first page if it is none, so that a login never leads elsewhere.</summary>
    public static string Wanted(string? to) =>
        to is not null && (to == Start || to.StartsWith(Start + "/", StringComparison.Ordinal) || to.StartsWith(Start + "?", StringComparison.Ordinal))
        && !to.Contains('\\', StringComparison.Ordinal) && to.All(letter => letter is >= ' ' and <= '~')
        && !to.StartsWith(Path, StringComparison.Ordinal)
            ? to
            : Start;

    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="to">See <see cref="Wanted"/>.</param>
    /// <param name="problem">What was wrong with the last try; null: nothing.</param>
    /// <param name="signOnLink">Where single sign-on begins; null if the cluster has none.</param>
    public static string Render(string cluster, string? to, string? problem, string? signOnLink = null) => Frame(cluster, $"""
        {(problem is null ? "" : $"<p role=\"alert\">{Text(problem)}</p>")}
        {(signOnLink is null ? "" : $"<a href=\"{Text(signOnLink)}\">Use single sign-on</a><p>Or log in as a local user:</p>")}
        <form method="post" action="{Path}">
        <label for="principal">Principal</label>
        <input id="principal" name="principal" autocomplete="username" autocapitalize="none" spellcheck="false" required autofocus>
        <label for="secret">Secret</label>
        <input id="secret" name="secret" type="password" autocomplete="current-password" required>
        <input type="hidden" name="to" value="{Text(Wanted(to))}">
        <button type="submit">Log in</button>
        </form>
        <p>The principal is your user name in this cluster. After <b>mesos init</b> or <b>mesos login</b>, it is in the file
        <b>~/.config/mesos/login/credential</b> with your secret.</p>
        <p>If you have no login, ask an operator to run <b>mesos user add</b>, or to add you to the silos' <b>--credentials</b>.</p>
        """);

    /// <summary>The page that gives the user of a single sign-on its code for <c>mesos login</c>.</summary>
    public static string RenderCode(string cluster, string user, string code, DateTimeOffset expires) => Frame(cluster, $"""
        <p>Paste this code into <b>mesos login</b>. A click selects all of it.</p>
        <code>{Text(code)}</code>
        <p>Give it to nobody: whoever has it acts as {Text(user)}. The login ends at {expires:u}.</p>
        """);

    private static string Frame(string cluster, string body) => $$"""
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <link rel="icon" href="data:,">
        <title>Log in: {{Text(cluster)}}</title>
        <style>
        :root { color-scheme: light dark; }
        body { font: 0.95rem/1.5 system-ui, sans-serif; display: grid; place-content: center; min-height: 90vh; margin: 0; }
        main, form { display: grid; gap: 0.5rem; width: min(20rem, 90vw); overflow-wrap: anywhere; }
        h1 { font-size: 1.3rem; margin: 0 0 0.5rem; }
        p { margin: 0; }
        input, button, a { font: inherit; padding: 0.5rem; }
        a { background: #0969da; color: white; text-align: center; text-decoration: none; border-radius: 3px; margin-bottom: 1rem; }
        code { user-select: all; word-break: break-all; border: 1px solid gray; padding: 0.5rem; }
        [role=alert] { color: #cf222e; }
        </style>
        </head>
        <body>
        <main>
        <h1>{{Text(cluster)}}</h1>
        {{body}}
        </main>
        </body>
        </html>
        """;

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
