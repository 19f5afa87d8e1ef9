using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Runtime.CompilerServices;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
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
    private static readonly TimeSpan BusyPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Three of the silo's heartbeats. A firewall may drop the stream without closing it, while calls still get through.</summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(45);

    private readonly HttpClient _http;
    private readonly Credential? _credential;
    private readonly TimeProvider _time;

    public SchedulerApi(TlsIdentity? tls, Credential? credential, TimeProvider time)
    {
        var handler = tls?.Handler(followsRedirects: false) ?? new SocketsHttpHandler { AllowAutoRedirect = false };
        // An event stream never ends, so an abandoned one is closed and not drained.
        handler.MaxResponseDrainSize = 0;
        _http = new HttpClient(handler) { Timeout = RequestTimeout };
        (_credential, _time) = (credential, time);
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
            read = await ReadUnlessSilent(reader, cancel);
            var arrived = read.Buffer;
            while (RecordIo.TryTake(ref arrived, MaxEventBytes, out var record))
            {
                yield return (streamId, SchedulerEventMessageCodec.Instance.FromProtobuf(record.ToArray(), Dialect.V1));
            }

            reader.AdvanceTo(arrived.Start, arrived.End);
        }
        while (!read.IsCompleted);
    }

    /// <summary>Repeats the call while the silo is too busy to take it.</summary>
    public async Task Call(Uri silo, string streamId, SchedulerCallMessage call, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                await CallOnce(silo, streamId, call, cancel);
                return;
            }
            catch (HttpRequestException e) when (IsBusy(e))
            {
                await Task.Delay(BusyPause, _time, cancel);
            }
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>After any other 503 the outcome is unknown, so a launch must not be repeated.</summary>
    private static bool IsBusy(HttpRequestException e) => e.StatusCode == HttpStatusCode.TooManyRequests
        || (e.StatusCode == HttpStatusCode.ServiceUnavailable && e.Message.StartsWith("Too much waits", StringComparison.Ordinal));

    private async Task<ReadResult> ReadUnlessSilent(PipeReader reader, CancellationToken cancel)
    {
        using var silence = new CancellationTokenSource(SilenceTimeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, silence.Token);
        return await reader.ReadAsync(either.Token);
    }

    private async Task CallOnce(Uri silo, string streamId, SchedulerCallMessage call, CancellationToken cancel)
    {
        using var request = Request(silo, call);
        request.Headers.Add(StreamIdHeader, streamId);
        // A silo closes the connection on a body that is too large, and a client that is still sending would miss the reason.
        request.Headers.ExpectContinue = request.Content!.Headers.ContentLength > LargeCallBytes;
        using var answer = await _http.SendAsync(request, cancel);
        await EnsureSuccess(answer, cancel);
    }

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
