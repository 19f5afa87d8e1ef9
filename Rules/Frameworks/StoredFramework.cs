namespace MesosOrleans.Frameworks;

/// <summary>What storage knows of a framework.</summary>
/// <param name="State">Has no info if nothing is stored.</param>
/// <param name="IsCleared">Storage has the tombstone of an ended framework.</param>
/// <param name="MayBeMissing">Nothing is stored, but the framework may be newer than a backup that was just restored.</param>
public readonly record struct StoredFramework(FrameworkState State, bool IsCleared = false, bool MayBeMissing = false);
