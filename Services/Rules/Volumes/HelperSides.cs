using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Where a helper task runs.</summary>
internal enum HelperSide
{
    /// <summary>On the copy's volumes, which it borrows.</summary>
    Source,

    /// <summary>On the copy's agent, which reaches the repository in the same way as the backup does.</summary>
    Beside,

    /// <summary>On the new volumes, which it holds.</summary>
    Target,

    /// <summary>On any agent that the service may use.</summary>
    Anywhere,
}

/// <summary>Says which helpers each step needs.</summary>
internal static class HelperSides
{
    public static HelperSide[] Of(VolumeStep? step) => step switch
    {
        VolumeStep.Export or VolumeStep.Prepare or VolumeStep.Save => [HelperSide.Source],
        VolumeStep.Check or VolumeStep.Prune => [HelperSide.Beside],
        VolumeStep.Import or VolumeStep.Choose or VolumeStep.Restore or VolumeStep.Reclaim => [HelperSide.Target],
        VolumeStep.List or VolumeStep.Verify or VolumeStep.Password => [HelperSide.Anywhere],
        VolumeStep.CopyLive or VolumeStep.CopyFinal => [HelperSide.Target, HelperSide.Source],
        _ => [],
    };

    /// <summary>The helper to launch now, or null. A sender starts only when its receiver runs.</summary>
    public static HelperSide? Next(VolumeOperation operation)
    {
        var sides = Of(operation.Step);
        var isDue = operation is { State: VolumeOperationState.Running, GatedSince: null } && operation.Helpers.Length < sides.Length
            && operation.Helpers.All(helper => helper.State == TaskState.Running);
        return isDue ? sides[operation.Helpers.Length] : null;
    }
}
