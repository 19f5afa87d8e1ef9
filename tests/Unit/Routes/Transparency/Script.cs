namespace MesosOrleans.Tests.Unit.Routes.Transparency;

internal enum Framing
{
    None,
    Length,
    Chunked,
    UntilClosed,
}

/// <summary>Who goes first. In each pause, one end waits until the other has seen what was sent so far.</summary>
internal enum Order
{
    Plain,
    PausesInRequestBody,
    PausesAfterResponseHead,
    PausesInResponseBody,
    WaitsForContinue,
    RefusesBeforeBody,
    AnswersWhileReading,
    BreaksOffAnswer,
}

/// <summary>One exchange, drawn from a seed.</summary>
internal sealed class Script
{
    private static readonly string[] Segments =
    [
        "a", "", "%2F", "%2f", "%252F", "c%2B%2B", "+", "a%3Bb", ";v=1", "caf%E9", "%C3%A9", "@scope", "%7Euser", "~", ".", "..", "%2e%2e",
        "a:b", "%20", "%zz", "[x]", "a,b", "%5C", "%0D%0A", "*", "%",
    ];

    private static readonly string[] Queries =
        ["", "", "?", "?a=1;b=2&&c", "?q=%7e+%20%2F", "?a[]=1&a[]=2", "?u=http://x/?y", "?%", "?x={|}^"];

    private static readonly Field[] RequestChoices =
    [
        new("Accept", "a/b;q=0.1 , */*"), new("Accept", "c/d"), new("X-Twice", "1"), new("X-Twice", "2"), new("X_Under", "score"),
        new("X-Latin", "caf\u00e9 \u00c3\u00a9"), new("Authorization", "Basic  two spaces"), new("Upgrade-Insecure-Requests", "1"),
        new("If-None-Match", "W/\"x\", y"), new("Range", "bytes=0-1,5-"), new("User-Agent", "a/1 (b; c) d"), new("traceparent", "00-x"),
        new("Accept-Encoding", "br,gzip"), new("X-Long", new string('x', 12_000)), new("Proxy-Authorization", "x y"), new("X-Empty", ""),
        new("Cookie", string.Join("; ", Enumerable.Range(0, 150).Select(i => $"c{i}={new string('v', 100)}"))),
    ];

    private static readonly Field[] ResponseChoices =
    [
        new("Set-Cookie", "a=1; Expires=Thu, 01 Jan 2099 00:00:00 GMT"), new("Set-Cookie", "b=2"), new("Location", "../x y"),
        new("Content-Type", "text/event-stream"), new("Alt-Svc", "h3=\":443\""), new("X-Latin", "caf\u00e9"), new("Server", "own/1"),
        new("Content-Encoding", "gzip"), new("Vary", "A"), new("Vary", "B"), new("ETag", "unquoted"),
        new("X-Long", new string('y', 20_000)),
        new("WWW-Authenticate", "Basic realm=\"a, b\""), new("Strict-Transport-Security", "max-age=1"), new("Expires", "0"),
    ];

    private readonly Random _random;

    public Script(int seed)
    {
        _random = new(seed);
        Order = Pick(Enum.GetValues<Order>());
        var needsRequestBody = Order is Order.PausesInRequestBody or Order.WaitsForContinue
            or Order.RefusesBeforeBody or Order.AnswersWhileReading;
        var needsResponseBody = Order is not (Order.Plain or Order.PausesInRequestBody or Order.WaitsForContinue);
        string[] methods = needsRequestBody || needsResponseBody
            ? ["POST", "PUT", "PATCH"]
            : ["GET", "HEAD", "POST", "DELETE", "OPTIONS", "PROPFIND"];
        Method = Pick(methods);
        Target = $"/{string.Join('/', _random.GetItems(Segments, _random.Next(4)))}{Pick(Queries)}";
        if (_random.Next(12) == 0) Target += new string('u', 20_000);
        RequestFields = Some(RequestChoices);
        RequestFraming = needsRequestBody || Method is not ("GET" or "HEAD") ? Pick(Framing.Length, Framing.Chunked) : Framing.None;
        RequestBody = RequestFraming == Framing.None ? "" : Body(needsRequestBody);

        Status = PickStatus(needsResponseBody);
        Reason = Pick("OK", "Of Its Own");
        ResponseFields = Some(ResponseChoices);
        HasResponseBody = Method != "HEAD" && Status is not (204 or 304);
        ResponseFraming = Pick(Framing.Length, Framing.Chunked, Order is Order.Plain ? Framing.UntilClosed : Framing.Chunked);
        if (!HasResponseBody) ResponseFraming = Status == 204 ? Framing.None : Framing.Length;
        ResponseBody = Body(needsResponseBody);
    }

    public Order Order { get; }

    public string Method { get; }

    public string Target { get; }

    public List<Field> RequestFields { get; }

    public Framing RequestFraming { get; }

    public string RequestBody { get; }

    public int Status { get; }

    public string Reason { get; }

    public List<Field> ResponseFields { get; }

    public bool HasResponseBody { get; }

    public Framing ResponseFraming { get; }

    public string ResponseBody { get; }

    public override string ToString() =>
        $"{Order}: {Method} with {RequestFraming} {RequestBody.Length}, {Status} with {ResponseFraming} {ResponseBody.Length}";

    private int PickStatus(bool needsBody)
    {
        var usual = needsBody ? Pick(200, 201, 404) : Pick(200, 204, 206, 301, 304, 401, 418, 500, 503, 599);
        return Order switch
        {
            Order.RefusesBeforeBody => Pick(401, 413),
            Order.AnswersWhileReading => 200,
            _ => usual,
        };
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private List<Field> Some(Field[] choices) => [.. choices.Where(_ => _random.Next(3) == 0)];

    private string Body(bool hasTwoParts)
    {
        var bytes = new byte[Pick(hasTwoParts ? 2 : 0, 5, 4096, 70_000, 1_500_000)];
        _random.NextBytes(bytes);
        return System.Text.Encoding.Latin1.GetString(bytes);
    }
}
