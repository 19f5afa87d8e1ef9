using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Tests.Unit.Routes.Transparency;

/// <summary>One run of a script: how far each end has come, and what it has seen.</summary>
internal sealed class Play(Script script, bool joinsRepeatedFields)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <summary>The differences that the manual lists.</summary>
    private static readonly string[] NotCompared =
        ["connection", "transfer-encoding", "date", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto"];

    private readonly List<string> _ofServer = [], _ofClient = [];

    public Script Script => script;

    public Signal ServerHasBodyStart { get; } = new();

    public Signal ClientHasHead { get; } = new();

    public Signal ClientHasBodyStart { get; } = new();

    public Signal ServerIsDone { get; } = new();

    public string[] Seen => [.. _ofServer.Select(line => "server: " + line), .. _ofClient.Select(line => "client: " + line)];

    public void ServerSees(string startLine, IEnumerable<Field> fields) => _ofServer.AddRange(Describe(startLine, fields));

    public void ServerSees(string body) => _ofServer.Add(Describe(body));

    public void ClientSees(string startLine, IEnumerable<Field> fields) => _ofClient.AddRange(Describe(startLine, fields));

    public void ClientSees(string body) => _ofClient.Add(Describe(body));

    public void ClientSeesBreak() => _ofClient.Add("the answer is incomplete");

    /// <summary>Sends the request's body in two parts.</summary>
    public async Task SendRequestBody(Func<string, Task> write)
    {
        var half = script.RequestBody.Length / 2;
        await write(script.RequestBody[..half]);
        if (script.Order == Order.PausesInRequestBody) await ServerHasBodyStart.Wait();
        if (script.Order == Order.AnswersWhileReading) await ClientHasBodyStart.Wait();
        if (script.Order == Order.RefusesBeforeBody) await ClientHasHead.Wait();
        await write(script.RequestBody[half..]);
    }

    /// <summary>Plays the server after it has read the head. Returns false if it must now break the connection.</summary>
    public async Task<bool> Respond(Func<Task<string>> readBody, Func<Task> writeHead, Func<string, Task> write)
    {
        var reading = script.Order == Order.RefusesBeforeBody ? null : readBody();
        if (reading is not null && script.Order != Order.AnswersWhileReading) await reading;

        await writeHead();
        if (script.Order == Order.PausesAfterResponseHead) await ClientHasHead.Wait();

        var body = script.HasResponseBody ? script.ResponseBody : "";
        await write(body[..(body.Length / 2)]);
        if (script.Order is Order.PausesInResponseBody or Order.BreaksOffAnswer) await ClientHasBodyStart.Wait();
        if (reading is not null) ServerSees(await reading);
        if (script.Order == Order.BreaksOffAnswer) return false;

        await write(body[(body.Length / 2)..]);
        return true;
    }

    private static string Describe(string body) =>
        $"{body.Length} bytes, {Convert.ToHexString(SHA256.HashData(Encoding.Latin1.GetBytes(body)))}";

    /// <summary>The order of different names, and their letter case, mean nothing in HTTP.</summary>
    private IEnumerable<string> Describe(string startLine, IEnumerable<Field> fields) =>
        fields.Where(field => !joinsRepeatedFields || field != new Field("Content-Length", "0"))
            .GroupBy(field => field.Name.ToLowerInvariant(), field => field.Value).Where(group => !NotCompared.Contains(group.Key))
            .Select(group => $"{group.Key}: {string.Join(joinsRepeatedFields ? ", " : " | ", group)}")
            .Order(StringComparer.Ordinal).Prepend(startLine);

    internal sealed class Signal
    {
        private readonly TaskCompletionSource _set = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public void Set() => _set.TrySetResult();

        /// <summary>Passes on the failure of the work too, which would otherwise show as a timeout.</summary>
        public async Task Follow(Task work)
        {
            await Task.WhenAny(work);
            _set.TrySetFromTask(work);
        }

        public Task Wait() => _set.Task.WaitAsync(Limit);
    }
}
