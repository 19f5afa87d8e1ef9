using MesosOrleans.Sessions;
using Orleans.Concurrency;
using Orleans.Serialization.Invocation;

namespace MesosOrleans.Slaves;

/// <summary>Which calls of frameworks are taken, and when.</summary>
[MayInterleave(nameof(IsQuestion))]
public sealed partial class SlaveGrain
{
    /// <summary>So long a question waits here for the agent. After a failover each framework asks each slave; a question that is sent away comes again and again, one that waits is one call.</summary>
    internal static readonly TimeSpan QuestionPatience = TimeSpan.FromSeconds(2);

    private TaskCompletionSource? _agentCalls;

    /// <summary>The calls that may wait for the agent, for Orleans: they hold up no other call, and are judged anew after the wait.</summary>
    public bool IsQuestion(IInvokable call) =>
        _agent is not null && call?.GetArgumentCount() == 1 && call.GetArgument(0) is FrameworkSubmission { Calls.Items: [FrameworkCall.ListTasks, ..] };

    public async Task<Receipt> Submit(FrameworkSubmission submission)
    {
        if (_machine is null && _removed is null)
        {
            if (await GrainFactory.Registrar().Find(Id) is { } info)
            {
                Machine(info);
            }
            else
            {
                _removed = $"Slave {Id} is not part of the cluster";
            }
        }

        if (IsCrowded(submission.Framework.Id!.Value))
        {
            return Receipt.Busy;
        }

        var (verdict, ready) = Judge(submission);
        if (verdict == CallsVerdict.AskAgent && ready == 0)
        {
            _agentCalls ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            Task word = Task.WhenAny(_agentCalls.Task, Ping(_agent!));
            await word.WaitAsync(QuestionPatience, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            (verdict, ready) = Judge(submission);
        }

        switch (verdict)
        {
            case CallsVerdict.Superseded:
                DeactivateOnIdle();
                break;
            case CallsVerdict.AskAgent:
                _ = Ping(_agent!);
                break;
        }

        if (ready == 0)
        {
            return Receipt.Busy;
        }

        if (!_fences.TryTake(submission with { Calls = submission.Calls with { Items = submission.Calls.Items[..ready] } }, out var calls))
        {
            _instruments.Dropped.Add(submission.Calls.Items.Length);
            return Receipt.UnknownSession;
        }

        if (_removed is not null)
        {
            CountLost(submission.Calls.Items);
            return Receipt.Gone;
        }

        foreach (var call in calls)
        {
            if (call is FrameworkCall.Message && !_machine!.Connected)
            {
                _instruments.InvalidMessages.Add(1);
            }

            _machine!.Submit(submission.Framework, call, Now, _effects);
        }

        CarryOut();
        return verdict == CallsVerdict.Take ? Receipt.Taken : Receipt.Busy;
    }

    /// <summary>The agent has registered again, or is in doubt: the ping that a question waits for may be lost.</summary>
    private void EndWaiting()
    {
        _agentCalls?.SetResult();
        _agentCalls = null;
    }

    /// <summary>Of a removed slave a framework hears first why it was removed: that is on its way.</summary>
    private CallsJudgement Judge(FrameworkSubmission submission) =>
        _removed is null ? _machine!.Judge(submission.Calls)
        : _frameworks.Find(submission.Framework.Id!.Value) is { Count: > 0 } ? new CallsJudgement(CallsVerdict.Wait, 0)
        : new CallsJudgement(CallsVerdict.Take, submission.Calls.Items.Length);
}
