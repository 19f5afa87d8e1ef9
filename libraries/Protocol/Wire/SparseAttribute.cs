namespace MesosOrleans.Wire;

/// <summary>
/// Marks a record that travels for each task or registration; on an abstract one, all kinds nested in it. For Orleans it is written without the fields that are unset, which are most, and which Orleans's own codec would
/// write and read one by one. That codec still reads it, so all versions understand each other. It does nothing for a record as the parameter of a call or as a field of an unmarked one: there Orleans names its own codec.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class SparseAttribute : Attribute;
