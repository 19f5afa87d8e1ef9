using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Http.Schedulers;

/// <summary>How a call is refused that is well-formed, and not its sender's to make now (the scheduler API of Mesos 1.x).</summary>
/// <param name="Status">Of HTTP.</param>
/// <param name="Text">Schedulers compare some of these words.</param>
internal readonly record struct CallRefusal(int Status, string Text)
{
    private const int BadRequest = 400, Forbidden = 403;

    /// <param name="verdict">Of the framework grain.</param>
    /// <param name="framework">Whose call it says it is.</param>
    /// <param name="stream">Which stream it says it has.</param>
    /// <param name="principal">As whom its sender was authenticated.</param>
    public static CallRefusal Of(StreamVerdict verdict, FrameworkId framework, string? stream, string? principal) => verdict switch
    {
        StreamVerdict.UnknownFramework => new(BadRequest, "Framework cannot be found"),
        StreamVerdict.OtherPrincipal => new(BadRequest, $"Authenticated principal '{principal}' does not match the principal of framework {framework}"),
        StreamVerdict.NotOverHttp => new(Forbidden, "Framework is not connected via HTTP"),
        StreamVerdict.NoStream => new(BadRequest, "All non-subscribe calls should include the 'Mesos-Stream-Id' header"),
        StreamVerdict.OtherStream => new(BadRequest,
            $"The stream ID '{stream}' included in this request didn't match the stream ID currently associated with framework ID {framework}"),
        // Also what was the newest session a moment ago, and is none any more.
        _ => new(Forbidden, "Framework is not subscribed"),
    };
}
