namespace MesosOrleans.AgentHost.Networks;

/// <summary>Lets simultaneous callers share one run of a check, so that they do not each add the rule that it finds missing.</summary>
internal sealed class SharedCheck(Func<Task> check)
{
    private readonly Lock _gate = new();
    private Task _running = Task.CompletedTask;

    public Task Run()
    {
        lock (_gate)
        {
            if (_running.IsCompleted) _running = Task.Run(check);
            return _running;
        }
    }
}
