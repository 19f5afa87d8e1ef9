using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MesosOrleans.Web;

/// <summary>A task's command as its agent answers it. The environment and the URIs are left out, because they may hold secrets.</summary>
internal sealed record TaskCommandDocument(string Value, bool Shell, ImmutableArray<string> Arguments);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(TaskCommandDocument))]
internal sealed partial class TaskCommandJson : JsonSerializerContext;
