using System.Collections.Frozen;

namespace MesosOrleans.Operators;

/// <summary>What a call of an operator must hold: a type, and the part that belongs to it (Mesos 1.x <c>src/master/validation.cpp</c>, <c>src/slave/validation.cpp</c>).</summary>
/// <param name="name">Of the message, as Mesos's answers have it.</param>
/// <param name="typeOf">The type that is said; null if none is, or an unknown one.</param>
/// <param name="parts">Of each type that needs one: the part's name, and where it is.</param>
internal sealed class CallRules<TCall, TType>(string name, Func<TCall, TType?> typeOf, Dictionary<TType, (string Name, Func<TCall, object?> Find)> parts)
    where TType : struct, Enum
{
    private readonly FrozenDictionary<TType, (string Name, Func<TCall, object?> Find)> _parts = parts.ToFrozenDictionary();

    /// <summary>Why the call is refused; null if it is not.</summary>
    public string? Objection(TCall call) =>
        typeOf(call) is not { } type ? Expecting("type")
        : _parts.TryGetValue(type, out var part) && part.Find(call) is null ? Expecting(part.Name)
        : null;

    private string Expecting(string field) => $"Failed to validate {name}: Expecting '{field}' to be present";
}
