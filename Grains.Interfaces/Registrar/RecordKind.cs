namespace MesosOrleans.Registrar;

/// <summary>A kind of registry record. The name is stored, so it never changes.</summary>
/// <typeparam name="T">The type of its values: anything that Orleans can serialize.</typeparam>
public sealed record RecordKind<T>(string Name);
