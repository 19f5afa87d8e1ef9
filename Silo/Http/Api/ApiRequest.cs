using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Api;

/// <summary>A request below <c>/v2</c>. IDs have slashes, so handlers match the end of <see cref="Parts"/>.</summary>
internal class ApiRequest(HttpContext http)
{
    // Commands and messages stay readable with curl. The pipeline's nosniff keeps a browser from taking them for HTML.
    private static readonly JsonSerializerOptions Readable =
        new(ApiJson.Default.Options) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, MaxDepth = 256 };

    // Clients send force with every change.
    private readonly HashSet<string> _parameters = new(StringComparer.OrdinalIgnoreCase) { "force" };

    public HttpContext Http => http;

    /// <summary>HEAD counts as GET.</summary>
    public string Method { get; } = HttpMethods.IsHead(http.Request.Method) ? HttpMethods.Get : http.Request.Method;

    public bool IsChange => Method != HttpMethods.Get;

    /// <summary>The path after <c>/v2/RESOURCE</c>.</summary>
    public string[] Parts { get; protected set; } = http.Request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries)[2..];

    /// <summary>A command of several changes asks first whether each would be refused. Nothing is stored then.</summary>
    public bool IsCheckOnly => Flag("checkOnly");

    public string? Principal => http.Principal();

    public DateTimeOffset Now => Service<TimeProvider>().GetUtcNow();

    /// <summary>Answers with a JSON tree, or with a record of <see cref="ApiJson"/>.</summary>
    public static IResult Json<T>(T body, int status = StatusCodes.Status200OK)
    {
        var node = body as JsonNode ?? JsonValue.Create(body, ApiJson.Of<T>())!;
        return TypedResults.Text(node.ToJsonString(Readable), "application/json", statusCode: status);
    }

    public T Service<T>() where T : notnull => http.RequestServices.GetRequiredService<T>();

    /// <summary>Makes a handler whose constructor takes this request and services.</summary>
    public T Handler<T>() => ActivatorUtilities.CreateInstance<T>(http.RequestServices, this);

    public string[] Values(string name)
    {
        _parameters.Add(name);
        return [.. http.Request.Query[name].OfType<string>()];
    }

    public string? Value(string name) => Values(name) switch
    {
        [] => null,
        [var value] => value,
        _ => throw new ApiException(400, $"The parameter '{name}' is given more than once"),
    };

    public bool Flag(string name, bool otherwise = false)
    {
        if (Value(name) is not { } text)
        {
            return otherwise;
        }

        return bool.TryParse(text, out var flag)
            ? flag
            : throw new ApiException(400, $"The parameter '{name}' is '{text}': expected true or false");
    }

    /// <summary>Called before a change, so that a misspelt <c>dryRun</c> or <c>host</c> does no harm.</summary>
    public void RefuseUnreadParameters()
    {
        if (http.Request.Query.Keys.FirstOrDefault(name => !_parameters.Contains(name)) is { } unknown)
        {
            throw new ApiException(400, $"The parameter '{unknown}' is unknown here: expected {string.Join(", ", _parameters)}");
        }
    }

    public ApiException NoRoute() =>
        new(Method == HttpMethods.Get ? 404 : 405, $"There is no route {Method} {http.Request.Path}; GET /help/v2 lists the routes")
        {
            Code = RefusalCodes.NoRoute,
        };
}
