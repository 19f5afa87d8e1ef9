using System.Net;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>How one call of restic has ended.</summary>
internal sealed record ResticOutcome(int Code, string[] Output, string[] Errors)
{
    public bool IsSuccess => Code == 0;

    public string Text => string.Join('\n', Output);

    public string Cause => Errors is [] ? $"restic has exited with {Code}" : ResticOutput.CauseOf(Errors);

    public string? LockHolder => IsSuccess ? null : Errors.Select(ResticOutput.LockHolder).FirstOrDefault(holder => holder is not null);

    public ResticOutcome OrThrow() => IsSuccess ? this : throw new StepException(Cause);

    public T Read<T>()
        where T : class => StepJson.Read<T>(OrThrow().Text) ?? throw new StepException("restic has printed something that is not its JSON");
}

/// <summary>Runs restic within the task's memory, and deals with other restics' locks.</summary>
internal sealed class ResticClient(StepContext step)
{
    /// <summary>A repository that does not answer a small question in this time is taken for down.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(2);

    private const string OtherHostname = "mesos-unlock";

    private static readonly TimeSpan FirstLockPause = TimeSpan.FromSeconds(1), MaxLockPause = TimeSpan.FromSeconds(30);

    /// <summary>The task's own variables for restic, unless <c>backup.env</c> has set them.</summary>
    private Dictionary<string, string> Variables => field ??= VariablesOf(step);

    /// <summary>restic names its cache after the repository. Null before a call has opened that, or if there is no cache.</summary>
    public string? RepositoryId => Directory.Exists(CacheOf(step))
        ? Directory.GetDirectories(CacheOf(step)).Select(Path.GetFileName).FirstOrDefault()
        : null;

    /// <summary>Returns the failure of an interrupted call as if restic had ended with the line for which it was interrupted.</summary>
    public static ResticOutcome Finish(ToolProcess restic, List<string> output)
    {
        var code = restic.Wait();
        var lines = restic.HopelessLine is { } hopeless ? [hopeless] : restic.Errors;
        string[] errors = [.. lines.SelectMany(ResticOutput.Unwrap).Select(ResticOutput.HideLogin)];
        Array.ForEach(errors, Console.WriteLine);
        var final = Array.FindAll(errors, line => !ResticOutput.IsRetry(line));
        return new(restic.HopelessLine is null ? code : 1, [.. output], final is [] ? errors : final);
    }

    /// <summary>Ends a restic that has not answered in time.</summary>
    public static StepException Silence(ToolProcess restic)
    {
        restic.End();
        var retries = restic.EndsWithin(TimeSpan.Zero) ? restic.Errors.Where(ResticOutput.IsRetry).Take(1) : [];
        var cause = ResticOutput.HideLogin(ResticOutput.CauseOf(retries));
        return new($"the repository has not answered within {AnswerTimeout.TotalMinutes} minutes: {cause}".TrimEnd(' ', ':'));
    }

    public ToolProcess Start(string[] arguments, ChildOptions options, string[]? wrapper = null)
    {
        string[] cache = step.Scratch.IsInMemory ? ["--no-cache"] : [];
        var variables = Variables.Concat(options.Variables).ToDictionary();
        return ToolProcess.Start([.. wrapper ?? [], "restic", .. cache, .. arguments], options with { Variables = variables });
    }

    /// <summary>Collects its output, unless the options send that elsewhere.</summary>
    public ResticOutcome Run(string[] arguments, ChildOptions? options = null)
    {
        List<string> output = [];
        return Finish(Start(arguments, options ?? new() { OnOutput = output.Add }), output);
    }

    /// <summary>For calls whose time does not grow with the data.</summary>
    public ResticOutcome Ask(string[] arguments, ChildOptions? options = null, string[]? wrapper = null)
    {
        List<string> output = [];
        var given = options ?? new();
        bool IsHopeless(string line) => given.IsHopeless(line) || ResticOutput.IsMissingBucket(line);
        var restic = Start(arguments, given with { OnOutput = output.Add, IsHopeless = IsHopeless }, wrapper);
        return restic.EndsWithin(AnswerTimeout) ? Finish(restic, output) : throw Silence(restic);
    }

    /// <summary>Repeats a call while a lock is in its way, for as long as the order allows. Expired locks are removed.</summary>
    public ResticOutcome PastLocks(Func<ResticOutcome> call)
    {
        var began = TimeProvider.System.GetTimestamp();
        var pause = FirstLockPause;
        var outcome = call();
        if (outcome.LockHolder is not null && RemoveExpiredLocks()) outcome = call();

        while (outcome.LockHolder is { } holder && TimeProvider.System.GetElapsedTime(began).TotalSeconds < step.Order.LockWaitSeconds)
        {
            step.Agent.Report(new() { Waiting = $"the repository is locked by {holder}" });
            Task.Delay(pause).GetAwaiter().GetResult();
            pause = new[] { pause * 2, MaxLockPause }.Min();
            RemoveExpiredLocks();
            outcome = call();
        }

        step.Agent.Report(new());
        return outcome;
    }

    private static string CacheOf(StepContext step) => step.Scratch.PathOf("cache");

    private static Dictionary<string, string> VariablesOf(StepContext step)
    {
        var memory = step.Order.MemoryMegabytes;
        Dictionary<string, string> defaults = new()
        {
            ["GOMAXPROCS"] = $"{ResticRules.Processors(memory, Environment.ProcessorCount)}",
            ["GOMEMLIMIT"] = $"{ResticRules.HeapMegabytes(memory)}MiB",
            ["RESTIC_PROGRESS_FPS"] = "1",
        };

        // restic gathers several packs in temporary files.
        if (step.Scratch.IsInMemory) defaults["RESTIC_PACK_SIZE"] = "4";

        var variables = defaults.Where(one => Environment.GetEnvironmentVariable(one.Key) is null).ToDictionary();
        variables["TMPDIR"] = step.Scratch.Path;
        variables["RESTIC_CACHE_DIR"] = CacheOf(step);
        return variables;
    }

    /// <summary>Returns whether restic was told to remove some.</summary>
    private bool RemoveExpiredLocks()
    {
        var ids = ListLocks();
        var locks = ids.Select(id => StepJson.Read<ResticLock>(Ask(["cat", "lock", id, "--no-lock", "--quiet"]).Text))
            .OfType<ResticLock>().ToList();
        var now = TimeProvider.System.GetUtcNow();
        if (!ResticRules.MayUnlock(locks, OtherHostname, now)) return false;

        // Under a host name that no lock has, restic goes by age alone, and so also spares a lock that is taken at this moment.
        string[] rights = Environment.IsPrivilegedProcess ? [] : ["--map-current-user", "--keep-caps"];
        string[] renamed = ["unshare", "--uts", .. rights, "sh", "-c", $"hostname {OtherHostname} && exec \"$@\"", "sh"];
        if (Ask(["unlock"], wrapper: renamed).IsSuccess) return true;

        return ResticRules.MayUnlock(locks, Dns.GetHostName(), now) && ListLocks().SequenceEqual(ids) && Ask(["unlock"]).IsSuccess;
    }

    private string[] ListLocks() => [.. Ask(["list", "locks", "--no-lock", "--quiet"]).Output.Order(StringComparer.Ordinal)];
}
