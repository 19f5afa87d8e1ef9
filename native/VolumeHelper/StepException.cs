namespace MesosOrleans.VolumeHelpers;

/// <summary>The step has failed. The message is for whoever has asked for the operation.</summary>
internal sealed class StepException(string message) : Exception(message);
