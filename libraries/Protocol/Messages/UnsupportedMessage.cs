using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Records only that a field was given, so that a rule can refuse the field by name.</summary>
[GenerateSerializer, Immutable, Alias("mesos.UnsupportedMessage"), Message]
internal sealed record UnsupportedMessage;
