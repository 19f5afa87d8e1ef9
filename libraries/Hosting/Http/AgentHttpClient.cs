using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Authentication;

namespace MesosOrleans.Http;

/// <summary>Asks agents over HTTP, and says in words why one gives no answer.</summary>
/// <param name="http">With which; its timeout counts for each question.</param>
/// <param name="scheme"><c>http</c> or <c>https</c>.</param>
/// <param name="missing">What is said of a file that is not there.</param>
public sealed class AgentHttpClient(HttpClient http, string scheme, string missing)
{
    /// <summary>An answer as soon as its head is there; the caller's to dispose.</summary>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="question">Path and query, without a slash before it.</param>
    /// <param name="pass">What the agent is shown (<c>/master/passes</c>); null: nothing.</param>
    /// <param name="cancelled">Ends the waiting.</param>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="IOException">There is no answer, or a refusal, whose status is that of the inner <see cref="HttpRequestException"/>; the message says why.</exception>
    public Task<HttpResponseMessage> Ask(string address, string question, string? pass, CancellationToken cancelled) =>
        Ask(address, question, pass, HttpCompletionOption.ResponseHeadersRead, cancelled);

    /// <summary>A document.</summary>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="question">Path and query, without a slash before it.</param>
    /// <param name="pass">What the agent is shown; null: nothing.</param>
    /// <param name="type">Its form.</param>
    /// <param name="cancelled">Ends the waiting.</param>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="IOException">There is no answer, or none of an agent; the message says why.</exception>
    public async Task<T> Read<T>(string address, string question, string? pass, JsonTypeInfo<T> type, CancellationToken cancelled)
    {
        using var answer = await Ask(address, question, pass, HttpCompletionOption.ResponseContentRead, cancelled).ConfigureAwait(false);
        try
        {
            return JsonSerializer.Deserialize(await answer.Content.ReadAsByteArrayAsync(cancelled).ConfigureAwait(false), type) ?? throw new JsonException("it is null");
        }
        catch (JsonException problem)
        {
            throw new IOException($"the server at {address} is not an agent: {problem.Message}", problem);
        }
    }

    internal async Task<HttpResponseMessage> Ask(
        string address, string question, string? pass, HttpCompletionOption until, CancellationToken cancelled)
    {
        try
        {
            var answer = await Get(question, until).ConfigureAwait(false);
            // Unlike our agents, those of Mesos name no server.
            if (answer is { StatusCode: HttpStatusCode.NotFound, Headers.Server.Count: 0 })
            {
                answer.Dispose();
                using var state = await GetOfMesos("slave(1)/state.json", HttpCompletionOption.ResponseContentRead).ConfigureAwait(false);
                var text = await state.Content.ReadAsStringAsync(cancelled).ConfigureAwait(false);
                answer = await GetOfMesos(MesosAgentPaths.Translate(question, text), until).ConfigureAwait(false);
            }

            return answer.IsSuccessStatusCode ? answer : throw await Refusal(answer, address, cancelled).ConfigureAwait(false);
        }
        catch (HttpRequestException problem)
        {
            throw new IOException($"the agent at {address} does not answer: {Connection.TlsException.ReasonOf(problem)}", problem);
        }
        catch (OperationCanceledException problem) when (!cancelled.IsCancellationRequested)
        {
            throw new IOException($"the agent at {address} does not answer within {http.Timeout.TotalSeconds} s", problem);
        }

        async Task<HttpResponseMessage> Get(string path, HttpCompletionOption completion)
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, new Uri($"{scheme}://{address}/{path}"));
            request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
            request.Headers.Authorization = pass is null ? null : AuthenticationHeaderValue.Parse(BearerHeader.Write(pass));
            return await http.SendAsync(request, completion, cancelled).ConfigureAwait(false);
        }

        // Mesos 1.8 has dropped the suffix of its endpoints.
        async Task<HttpResponseMessage> GetOfMesos(string path, HttpCompletionOption completion)
        {
            var first = await Get(path, completion).ConfigureAwait(false);
            if (first.StatusCode != HttpStatusCode.NotFound)
            {
                return first;
            }

            first.Dispose();
            return await Get(string.Concat(path.Split(".json", 2)), completion).ConfigureAwait(false);
        }
    }

    private async Task<Exception> Refusal(HttpResponseMessage answer, string address, CancellationToken cancelled)
    {
        using (answer)
        {
            return answer.StatusCode == HttpStatusCode.NotFound
                ? new FileNotFoundException(missing)
                : new IOException(
                    $"the agent at {address} answers {(int)answer.StatusCode}: {(await answer.Content.ReadAsStringAsync(cancelled).ConfigureAwait(false)).Trim()}",
                    new HttpRequestException(null, null, answer.StatusCode));
        }
    }
}
