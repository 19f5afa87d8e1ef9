namespace MesosOrleans.AgentHost.Serialization;

/// <summary>
/// Makes the build write the class's method <c>AddCodecs</c>, for these types and all that they can hold. A static class stands for the
/// type arguments of its fields.
/// </summary>
[AttributeUsage(AttributeTargets.Class, AllowMultiple = true)]
internal sealed class CodecsOfAttribute(params Type[] roots) : Attribute
{
    public IReadOnlyList<Type> Roots => roots;
}
