using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Schedulers;

/// <summary>The requests of the scheduler API. A refusal is an <see cref="HttpRequestException"/> with its status and text.</summary>
internal sealed class SchedulerApi : IDisposable
{
    private const string StreamIdHeader = "Mesos-Stream-Id";

    /// <summary>As much as a silo holds for one stream.</summary>
    private const int MaxEventBytes = 64 << 20;

    private const int LargeCallBytes = 64 << 10;

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(15);

    private readonly HttpClient _http;
    private readonly Credential? _credential;

    public SchedulerApi(MasterHttp master)
    {
        var handler = master.Tls?.Handler(followsRedirects: false) ?? new SocketsHttpHandler { AllowAutoRedirect = false };
        // An event stream never ends, so an abandoned one is closed and not drained.
        handler.MaxResponseDrainSize = 0;
        _http = new HttpClient(handler) { Timeout = RequestTimeout };
        _credential = master.Credential;
        if (_credential is not null)
        {
            _http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(_credential));
        }
    }

    /// <summary>The scheduler API itself ignores a wrong secret unless the silo requires authentication.</summary>
    public async Task CheckCredential(Uri silo, CancellationToken cancel)
    {
        if (_credential is not null)
        {
            using var answer = await _http.GetAsync(new Uri(silo, "master/session"), cancel);
            await EnsureSuccess(answer, cancel);
        }
    }

    /// <summary>Subscribes, and returns the events until the stream ends.</summary>
    public async IAsyncEnumerable<(string StreamId, SchedulerEventMessage Event)> Subscribe(
        Uri silo, FrameworkInfo framework, [EnumeratorCancellation] CancellationToken cancel)
    {
        using var request = Request(
            silo, new() { Type = SchedulerCallType.Subscribe, FrameworkId = framework.Id, Subscribe = new(framework) });
        request.Headers.Add("Accept", MessageFormat.Protobuf.ContentType());
        request.Headers.Add(FrameworkPings.HeartbeatsHeader, "true");
        using var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancel);
        await EnsureSuccess(answer, cancel);
        var streamId = answer.Headers.TryGetValues(StreamIdHeader, out var ids)
            ? ids.First()
            : throw new HttpRequestException($"the answer has no {StreamIdHeader} header");
        var reader = PipeReader.Create(await answer.Content.ReadAsStreamAsync(cancel));
        ReadResult read;
        do
        {
            read = await reader.ReadAsync(cancel);
            var arrived = read.Buffer;
            while (RecordIo.TryTake(ref arrived, MaxEventBytes, out var record))
            {
                yield return (streamId, SchedulerEventMessageCodec.Instance.FromProtobuf(record.ToArray(), Dialect.V1));
            }

            reader.AdvanceTo(arrived.Start, arrived.End);
        }
        while (!read.IsCompleted);
    }

    public async Task Call(Uri silo, string streamId, SchedulerCallMessage call, CancellationToken cancel)
    {
        using var request = Request(silo, call);
        request.Headers.Add(StreamIdHeader, streamId);
        // A silo closes the connection on a body that is too large, and a client that is still sending would miss the reason.
        request.Headers.ExpectContinue = request.Content!.Headers.ContentLength > LargeCallBytes;
        using var answer = await _http.SendAsync(request, cancel);
        await EnsureSuccess(answer, cancel);
    }

    public void Dispose() => _http.Dispose();

    private static HttpRequestMessage Request(Uri silo, SchedulerCallMessage call) =>
        new(HttpMethod.Post, new Uri(silo, "master/api/v1/scheduler"))
        {
            Content = new ByteArrayContent(SchedulerCallMessageCodec.Instance.ToProtobuf(call, Dialect.V1))
            {
                Headers = { ContentType = new(MessageFormat.Protobuf.ContentType()) },
            },
        };

    private async Task EnsureSuccess(HttpResponseMessage answer, CancellationToken cancel)
    {
        if (answer.StatusCode == HttpStatusCode.Unauthorized)
        {
            throw new NotAuthenticatedException(_credential is null
                ? "the masters want to know who calls: authenticate with --credential=PATH"
                : $"Master refused authentication of principal {_credential.Principal}");
        }

        if (!answer.IsSuccessStatusCode)
        {
            var text = (await answer.Content.ReadAsStringAsync(cancel)).Trim();
            throw new HttpRequestException(text.Length > 0 ? text : $"status {(int)answer.StatusCode}", null, answer.StatusCode);
        }
    }
}
