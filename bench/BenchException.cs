namespace MesosOrleans.Bench;

/// <summary>The measured work failed, so there are no figures. The message is for the user.</summary>
internal sealed class BenchException(string message) : Exception(message);
