using System.Text;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>The steps that need only the repository.</summary>
internal sealed class RepositorySteps(StepContext step)
{
    private const string PasswordVariable = "RESTIC_PASSWORD";

    private readonly ResticClient _restic = new(step);

    public StepResult List()
    {
        var list = new SnapshotList(step, _restic);
        return new() { Snapshots = list.Describe(list.Ask("--no-lock").Read<ResticSnapshot[]>()) };
    }

    /// <summary>Removes exactly the snapshots that the scheduler has named, and the data that only they need.</summary>
    public StepResult Prune()
    {
        if (step.Order.Expired is []) return new();

        var options = new ChildOptions { IsHopeless = ResticOutput.IsRefusedDeletion };
        var outcome = _restic.PastLocks(() => _restic.Run(["forget", "--prune", .. step.Order.Expired], options));
        if (outcome.LockHolder is { } holder) return new() { Deferral = $"the repository is locked by {holder}" };
        if (!outcome.IsSuccess && outcome.Errors.Any(ResticOutput.IsRefusedDeletion))
            return new() { Deferral = "the repository is append-only" };

        outcome.OrThrow();
        return new();
    }

    /// <summary>Each part does nothing if it is done already, so an interrupted change can be repeated.</summary>
    public StepResult ChangePassword()
    {
        var password = Environment.GetEnvironmentVariable(HelperProtocol.NewPasswordVariable)!;
        var withNew = new ChildOptions { Variables = new() { [PasswordVariable] = password } };
        var former = FindKey(new());
        var next = FindKey(withNew);
        if (former is null && next is null) throw new StepException("neither the present nor the new password opens the repository");

        if (next is null)
        {
            _restic.PastLocks(() => AddKey(password)).OrThrow();
            next = FindKey(withNew)
                ?? throw new StepException("the new password does not open the repository, as if it had blanks at its ends");
        }

        if (step.Order.RemovesFormerKey && former is not null && former != next)
        {
            var removal = withNew with { IsHopeless = line => line.StartsWith("Remove(", StringComparison.Ordinal) };
            _restic.PastLocks(() => _restic.Ask(["key", "remove", former], removal)).OrThrow();
        }

        return new();
    }

    /// <summary>Returns the ID of the key that the password opens, or null.</summary>
    private string? FindKey(ChildOptions options)
    {
        var outcome = _restic.PastLocks(() => _restic.Ask(["key", "list", "--json"], options));
        return outcome.Errors.Any(ResticOutput.IsWrongPassword) ? null : outcome.Read<ResticKey[]>().Single(key => key.Current).Id;
    }

    /// <summary>The password goes through a pipe, so that it is neither in a file nor in a command line.</summary>
    private ResticOutcome AddKey(string password)
    {
        var pipe = Pipe.Create();
        using var reader = pipe.Reader;
        using (var writer = new FileStream(pipe.Writer, FileAccess.Write, bufferSize: 0))
        {
            writer.Write(Encoding.UTF8.GetBytes(password));
        }

        return _restic.Ask(["key", "add"], new() { Input = pipe.ReadDescriptor });
    }
}
