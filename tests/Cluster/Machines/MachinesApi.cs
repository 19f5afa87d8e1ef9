using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Authentication;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

/// <summary>The <c>/machines</c> routes of a silo.</summary>
internal sealed class MachinesApi(string address)
{
    public static IEnumerable<JsonNode> All(JsonNode view) => view["machines"]!.AsArray().OfType<JsonNode>();

    public async Task<(HttpStatusCode Status, string Text)> Send(string method, string path, string body, Credential? who)
    {
        using var request = OperatorApi.Request(address, method, OperatorApi.Json, body, path);
        if (who is not null)
        {
            request.Headers.Add("Authorization", BasicHeader.Write(who));
        }

        var (status, _, text) = await OperatorApi.Send(request);
        return (status, text);
    }

    public async Task<string> Post(string path, string body = "")
    {
        var (status, text) = await Send("POST", path, body, GuardedCluster.Ada);
        Assert.True(status == HttpStatusCode.OK, $"{path}: {status} {text}");
        return text;
    }

    public async Task<JsonNode> Until(string expected, Func<JsonNode, bool> condition)
    {
        (HttpStatusCode Status, string Text) last = (default, "");
        try
        {
            await Eventually.Holds(expected, async () =>
                (last = await Send("GET", "/machines", "", null)).Status == HttpStatusCode.OK && condition(JsonNode.Parse(last.Text)!));
        }
        catch (TimeoutException e)
        {
            Assert.Fail($"{e.Message}; the last answer was {last.Text}");
        }

        return JsonNode.Parse(last.Text)!;
    }

    /// <summary>Waits until a field of a machine contains the text, and returns the machine.</summary>
    public async Task<JsonNode> Shows(string name, string field, string text)
    {
        return All(await Until($"the {field} of {name} has '{text}'", view => All(view).Any(Matches))).First(Matches);

        bool Matches(JsonNode machine) =>
            (string?)machine["name"] == name && $"{machine[field]}".Contains(text, StringComparison.Ordinal);
    }
}
