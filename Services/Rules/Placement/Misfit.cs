using System.Text.Json;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>One thing that keeps work off an agent.</summary>
/// <param name="Mismatch">What Marathon's API counts a declined offer under.</param>
internal abstract record Misfit(OfferMismatch Mismatch)
{
    /// <summary>Placement never asks for the words, so they are made only here.</summary>
    public abstract MisfitText Describe();

    public sealed record BrokenConstraint(PlacementConstraint Constraint) : Misfit(OfferMismatch.UnfulfilledConstraint)
    {
        public override MisfitText Describe()
        {
            var operatorName = JsonNamingPolicy.SnakeCaseUpper.ConvertName(Constraint.Operator.ToString());
            var text = $"{Constraint.Field}:{operatorName}";
            if (Constraint.Value is not null)
            {
                text += $":{Constraint.Value}";
            }

            return MisfitText.Is("constraint", text, $"ruled out by the constraint {text}");
        }
    }

    public sealed record OtherRegion() : Misfit(OfferMismatch.UnfulfilledConstraint)
    {
        public override MisfitText Describe() =>
            MisfitText.Is("constraint", "@region", "in another region, which only work with a constraint on @region may use");
    }

    public sealed record NoUserNamespace() : Misfit(OfferMismatch.UnfulfilledConstraint)
    {
        public override MisfitText Describe() =>
            MisfitText.Has("resource", "namespace", "no user namespace for a team's image (run 'mesos doctor' there)");
    }

    /// <summary>A service that runs on every agent needs no copy there.</summary>
    public sealed record HasCopy() : Misfit(OfferMismatch.UnfulfilledConstraint)
    {
        public override MisfitText Describe() => MisfitText.Has("constraint", "everyAgent", "a copy already");
    }

    public sealed record RunByMesos() : Misfit(OfferMismatch.NoCorrespondingReservationFound)
    {
        public override MisfitText Describe() =>
            MisfitText.Is("resource", "volume", "still run by Mesos, where the silos cannot create volumes");
    }

    /// <summary>Every copy that waits has its volumes on another agent.</summary>
    public sealed record DataElsewhere(IEnumerable<string> Hosts) : Misfit(OfferMismatch.NoCorrespondingReservationFound)
    {
        private const int HostsShown = 3;

        public override MisfitText Describe()
        {
            var hosts = string.Join(", ", Hosts.Distinct().Take(HostsShown));
            return MisfitText.Has("resource", "volume", $"no volume of a waiting copy (data is on {hosts}; see 'mesos machines')");
        }
    }

    public sealed record NotHome(VolumeHome Home) : Misfit(OfferMismatch.NoCorrespondingReservationFound)
    {
        public override MisfitText Describe() => MisfitText.Has("resource", "volume", Home.Lack);
    }

    /// <summary>The offer was made to another role.</summary>
    public sealed record OtherRole() : Misfit(OfferMismatch.UnfulfilledRole)
    {
        public override MisfitText Describe() => MisfitText.Is("offer", "", "offered to another role");
    }

    public sealed record Leaving() : Misfit(OfferMismatch.AgentMaintenance)
    {
        public override MisfitText Describe() => MisfitText.Is("maintenance", "drain", "out for maintenance");
    }

    public sealed record MaintenanceWindow() : Misfit(OfferMismatch.AgentMaintenance)
    {
        public override MisfitText Describe() => MisfitText.Is("maintenance", "schedule", "in or near a maintenance window");
    }

    public sealed record KeptWhole() : Misfit(OfferMismatch.InsufficientGpus)
    {
        public override MisfitText Describe() => MisfitText.Is("headroom", "gpus", "kept whole for larger tasks by --whole_gpu_machines");
    }

    /// <summary>Both amounts are in thousandths.</summary>
    public sealed record TooLittle(string Name, long Wanted, long Held) : Misfit(MismatchOf(Name))
    {
        /// <summary>Counts in what is already set aside for the same copy, so that the words give its whole need.</summary>
        public TooLittle Including(long setAside) => this with { Wanted = Wanted + setAside, Held = Held + setAside };

        public override MisfitText Describe()
        {
            if (Held <= 0)
            {
                return MisfitText.Has("resource", Name, $"no {Name}");
            }

            var unit = Name is "mem" or "disk" ? "MB of " : "";
            return MisfitText.Has("resource", Name, $"less than {ScalarText.Format(Wanted)} {unit}{Name}");
        }

        private static OfferMismatch MismatchOf(string name) => name switch
        {
            "cpus" => OfferMismatch.InsufficientCpus,
            "mem" => OfferMismatch.InsufficientMemory,
            "disk" => OfferMismatch.InsufficientDisk,
            "gpus" => OfferMismatch.InsufficientGpus,
            _ => throw new ArgumentOutOfRangeException(nameof(name), name, "A task asks for no such resource."),
        };
    }

    public sealed record PortsMissing(Ranges Required) : Misfit(OfferMismatch.InsufficientPorts)
    {
        public override MisfitText Describe() => MisfitText.Has("resource", HostPorts.Name, $"no ports {Required}");
    }

    public sealed record TooFewPorts(int Wanted, int Held) : Misfit(OfferMismatch.InsufficientPorts)
    {
        public override MisfitText Describe() =>
            MisfitText.Has("resource", HostPorts.Name, Held == 0 ? "no ports" : $"fewer than {Wanted} ports");
    }

    /// <summary>No single disk, or share of one role in a disk, can hold a new volume.</summary>
    public sealed record NoDisk(PersistentVolume Volume) : Misfit(OfferMismatch.InsufficientDisk)
    {
        public override MisfitText Describe()
        {
            var type = Volume.Type.ToString().ToUpperInvariant();
            var size = ScalarText.Format(TaskAmounts.Milli(Volume.Size));
            var text = Volume.Type == PersistentVolumeType.Root ? $"no {size} MB of disk in one piece" : $"no {type} disk of {size} MB";
            return MisfitText.Has("resource", "disk", text);
        }
    }

    /// <summary>The disk of an existing volume lacks space for its new size. The amount is in thousandths of a MB.</summary>
    public sealed record CannotGrow(PersistentVolume Volume, long Lack) : Misfit(OfferMismatch.InsufficientDisk)
    {
        public override MisfitText Describe() => MisfitText.Has(
            "resource", "disk", $"less than {ScalarText.Format(Lack)} MB of disk to grow the volume '{Volume.ContainerPath}'");
    }

    /// <summary>A volume that may hold data is not there, and no new one may take its place.</summary>
    public sealed record NoVolume(string Id) : Misfit(OfferMismatch.NoCorrespondingReservationFound)
    {
        public override MisfitText Describe() => MisfitText.Has("resource", "volume", $"no volume '{Id}'");
    }
}

/// <summary>The words for a misfit, which follow "1 agent has" or "1 agent is".</summary>
/// <param name="Cause">The kind, as the manual's table of causes lists them.</param>
/// <param name="Subject">The resource or the constraint.</param>
/// <param name="Words">The rest of the sentence.</param>
/// <param name="IsState">True if the words follow "is".</param>
internal readonly record struct MisfitText(string Cause, string Subject, string Words, bool IsState)
{
    public static MisfitText Has(string cause, string subject, string words) => new(cause, subject, words, IsState: false);

    public static MisfitText Is(string cause, string subject, string words) => new(cause, subject, words, IsState: true);
}
