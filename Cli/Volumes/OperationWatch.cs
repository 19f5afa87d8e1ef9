using MesosOrleans.Api;
using MesosOrleans.Cli.Services;

namespace MesosOrleans.Cli.Volumes;

/// <summary>Follows a volume operation, and shows its progress on standard error.</summary>
internal sealed class OperationWatch(ServiceSession session, VolumeOperationAnswer started)
{
    /// <summary>Most waits last a moment, and are not worth a line.</summary>
    private const int PollsBeforeWaitIsShown = 10;

    private VolumeOperationAnswer _last = started;
    private string? _shown;
    private int _waitingPolls;

    public string Route => $"volume-operations/{_last.Id}";

    /// <summary>The last answer, for <c>--json</c>.</summary>
    public string Json { get; private set; } = "";

    /// <summary>Returns when the condition holds, or the operation has ended.</summary>
    public async Task<VolumeOperationAnswer> Until(Func<VolumeOperationAnswer, bool> condition)
    {
        while (true)
        {
            var answer = await session.Get(Route);
            Json = answer.Text;
            _last = answer.Read<VolumeOperationAnswer>();
            if (_last.State != VolumeOperationAnswer.Running || condition(_last)) return _last;

            Show();
            await session.Pause();
        }
    }

    /// <exception cref="CliException">The operation has not succeeded.</exception>
    public async Task<VolumeOperationAnswer> Success()
    {
        var ended = await Until(_ => false);
        return ended.State == VolumeOperationAnswer.Succeeded
            ? ended
            : throw new CliException($"the {ended.Kind} of {ended.Copy} has not succeeded. {ended.Message}");
    }

    private void Show()
    {
        _waitingPolls = _last.Waiting is null ? 0 : _waitingPolls + 1;
        var waiting = _waitingPolls >= PollsBeforeWaitIsShown ? _last.Waiting : null;
        var line = (_last with { Waiting = waiting, Percent = _last.Percent / 10 * 10 }).Describe();
        if (line != _shown) ServiceSession.Report($"{_last.Copy}: {line}");
        _shown = line;
    }
}
