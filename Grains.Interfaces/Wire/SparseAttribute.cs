namespace MesosOrleans.Wire;

/// <summary>
/// Marks a record that travels for each task; on an abstract one, all kinds nested in it. For Orleans it is written without the fields that are unset, which are most, and which Orleans's own codec would
/// write and read one by one. That codec still reads it, so all versions understand each other.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class SparseAttribute : Attribute;
