using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Reservations;

/// <summary>Which ACLs an operation must pass. They are the same for frameworks and operators.</summary>
public static class OperationAuthorization
{
    /// <summary>
    /// Gives the named volumes their stored creator and path. Neither is part of a volume's identity, so a request could otherwise
    /// pass <c>destroy_volumes</c> by naming another creator, or take a volume over by resizing it.
    /// </summary>
    public static OfferOperation WithStoredVolumes(OfferOperation operation, Resources stored)
    {
        var volumes = operation.Type == OperationType.Create ? [] : stored.Volumes.List;
        return operation with
        {
            Resources = operation.Resources.Select(entry => !entry.IsVolume ? entry
                : entry.WithDisk((volumes.FirstOrDefault(volume => volume.CompareIdentity(entry) == 0) ?? entry).Disk, entry.IsShared)),
        };
    }

    /// <summary>Null if the caller may apply all of a valid operation. <paramref name="allows"/> takes an action and its object.</summary>
    public static string? Denial(OfferOperation operation, string? principal, Func<AclAction, string?, bool> allows) => (
        from entry in operation.Resources.List
        from request in Requests(operation, entry)
        where !allows(request.Action, request.Target)
        select $"{entry}: Not authorized, because --acls restricts {request.Action} for principal {principal ?? "(nobody)"}")
        .FirstOrDefault();

    private static IEnumerable<(AclAction Action, string? Target)> Requests(OfferOperation operation, Resource entry) =>
        operation.Type switch
        {
            OperationType.Reserve when OperationValidation.Change(operation, entry) is var (removed, made) =>
            [
                .. removed.Select(reservation => (AclAction.UnreserveResources, reservation.Principal)),
            .. made.Select(reservation => (AclAction.ReserveResources, (string?)reservation.Role)),
        ],
            OperationType.Unreserve => [(AclAction.UnreserveResources, entry.Reservations[^1].Principal)],
            OperationType.Create => [(AclAction.CreateVolumes, entry.Role)],
            OperationType.Destroy => [(AclAction.DestroyVolumes, entry.Disk!.Persistence!.Principal)],
            _ => [(AclAction.ResizeVolumes, entry.Role)],
        };
}
