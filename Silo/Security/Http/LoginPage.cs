using System.Net;

namespace MesosOrleans.Silo.Security.Http;

/// <summary>The page that asks who somebody is. It needs nothing else of the silo, since nothing else is answered before. Pure.</summary>
internal static class LoginPage
{
    public const string Path = "/ui/login";

    private const string Start = "/ui";

    /// <summary>Where it is, for who shall come back to an address afterwards.</summary>
    public static string AddressFor(string wanted) => $"{Path}?to={Uri.EscapeDataString(Wanted(wanted))}";

    /// <summary>The address within the pages that was wanted; the first page if it is none, so that a login never leads elsewhere.</summary>
    public static string Wanted(string? to) =>
        to is not null && (to == Start || to.StartsWith(Start + "/", StringComparison.Ordinal) || to.StartsWith(Start + "?", StringComparison.Ordinal))
        && !to.Contains('\\', StringComparison.Ordinal) && !to.Any(char.IsControl) && !to.StartsWith(Path, StringComparison.Ordinal)
            ? to
            : Start;

    /// <param name="cluster">The name of the cluster.</param>
    /// <param name="to">See <see cref="Wanted"/>.</param>
    /// <param name="problem">What was wrong with the last try; null: nothing.</param>
    public static string Render(string cluster, string? to, string? problem) => $$"""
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
        form { display: grid; gap: 0.5rem; width: min(20rem, 90vw); }
        h1 { font-size: 1.3rem; margin: 0 0 0.5rem; }
        input, button { font: inherit; padding: 0.5rem; }
        [role=alert] { color: #cf222e; margin: 0; }
        </style>
        </head>
        <body>
        <form method="post" action="{{Path}}">
        <h1>{{Text(cluster)}}</h1>
        {{(problem is null ? "" : $"<p role=\"alert\">{Text(problem)}</p>")}}
        <label for="principal">Principal</label>
        <input id="principal" name="principal" autocomplete="username" autocapitalize="none" spellcheck="false" required autofocus>
        <label for="secret">Secret</label>
        <input id="secret" name="secret" type="password" autocomplete="current-password" required>
        <input type="hidden" name="to" value="{{Text(Wanted(to))}}">
        <button type="submit">Log in</button>
        </form>
        </body>
        </html>
        """;

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
