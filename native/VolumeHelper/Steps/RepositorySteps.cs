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

    /// <summary>Adds or removes the other password's key, unless that is done already. The service's own key always stays.</summary>
    public StepResult ChangeKey()
    {
        var listing = ListKeys(new());

        // The first backup creates it with the password of that time.
        if (step.Order.MayCreateRepository && listing.Errors.Any(ResticOutput.IsMissingRepository)) return new();

        var password = Environment.GetEnvironmentVariable(HelperProtocol.OtherPasswordVariable)!;
        var withOther = new ChildOptions { Variables = new() { [PasswordVariable] = password } };
        if (step.Order.RemovesKey)
        {
            RemoveKeys(withOther, own: KeyOf(listing.OrThrow()));
        }
        else if (KeyOf(ListKeys(withOther)) is null)
        {
            // restic would make a key from the first line without its blanks, which the secret would not open.
            if (password != password.Trim() || password.Any(char.IsControl))
                throw new StepException("the new password must be one line without blanks at its ends");

            _restic.PastLocks(() => AddKey(password)).OrThrow();
            if (KeyOf(ListKeys(withOther)) is null) throw new StepException("the new password does not open the repository");
        }

        return new();
    }

    /// <summary>Returns the ID of the key that the password has opened, or null.</summary>
    private static string? KeyOf(ResticOutcome listing) =>
        listing.Errors.Any(ResticOutput.IsWrongPassword) ? null : listing.Read<ResticKey[]>().Single(key => key.Current).Id;

    private ResticOutcome ListKeys(ChildOptions options) => _restic.PastLocks(() => _restic.Ask(["key", "list", "--json"], options));

    /// <summary>A password can have several keys.</summary>
    private void RemoveKeys(ChildOptions withOther, string? own)
    {
        var options = new ChildOptions { IsHopeless = ResticOutput.IsFailedChange };
        while (KeyOf(ListKeys(withOther)) is { } key && key != own)
        {
            _restic.PastLocks(() => _restic.Ask(["key", "remove", key], options)).OrThrow();
        }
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
