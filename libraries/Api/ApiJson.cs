using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace MesosOrleans.Api;

/// <summary>The answers that silos write and the command line reads.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, Converters = [typeof(TimeConverter)])]
[JsonSerializable(typeof(ServiceList)), JsonSerializable(typeof(VersionList)), JsonSerializable(typeof(DefinitionAnswer))]
[JsonSerializable(typeof(DeploymentAnswer[])), JsonSerializable(typeof(ChangeAnswer))]
[JsonSerializable(typeof(JobList)), JsonSerializable(typeof(RunList)), JsonSerializable(typeof(IndexList))]
[JsonSerializable(typeof(WaitingList)), JsonSerializable(typeof(UsageList)), JsonSerializable(typeof(QueueGrantAnswer[]))]
[JsonSerializable(typeof(VolumeOperationList)), JsonSerializable(typeof(BackupList))]
[JsonSerializable(typeof(ErrorAnswer)), JsonSerializable(typeof(TaskStateAnswer))]
[JsonSerializable(typeof(JoinRequest)), JsonSerializable(typeof(JoinAnswer)), JsonSerializable(typeof(MessageAnswer))]
[JsonSerializable(typeof(TokenRequest)), JsonSerializable(typeof(TokenAnswer[])), JsonSerializable(typeof(NodeAnswer[]))]
[JsonSerializable(typeof(TeamRequest)), JsonSerializable(typeof(TeamAnswer[])), JsonSerializable(typeof(NameAnswer))]
[JsonSerializable(typeof(UserRequest)), JsonSerializable(typeof(UserAnswer[])), JsonSerializable(typeof(AuthorityAnswer[]))]
[JsonSerializable(typeof(SecretBatch))]
[JsonSerializable(typeof(SecretRequest)), JsonSerializable(typeof(SecretAnswer[])), JsonSerializable(typeof(ClientCertificate))]
[JsonSerializable(typeof(Routing.PublishGrant[])), JsonSerializable(typeof(Tasks.TaskEvent[]))]
[JsonSerializable(typeof(Authorization.PrivilegeGrant[])), JsonSerializable(typeof(UserChange))]
[JsonSerializable(typeof(AuditAnswer[])), JsonSerializable(typeof(ClusterKeyAnswer))]
[JsonSerializable(typeof(SignOnChange)), JsonSerializable(typeof(SignOnAnswer)), JsonSerializable(typeof(HolderAnswer[]))]
[JsonSerializable(typeof(ProblemList)), JsonSerializable(typeof(DrainEffect[])), JsonSerializable(typeof(DateTimeOffset[]))]
internal sealed partial class ApiJson : JsonSerializerContext
{
    public static JsonTypeInfo<T> Of<T>() => Default.Options.GetTypeInfo<T>();

    /// <summary>Marathon's clients expect exactly three decimals and a Z.</summary>
    public static string? FormatTime(DateTimeOffset? time) =>
        time?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    internal sealed class TimeConverter : JsonConverter<DateTimeOffset>
    {
        public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetDateTimeOffset();

        public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
            writer.WriteStringValue(FormatTime(value));
    }
}

/// <summary>A refusal below <c>/v2</c>, with the invalid fields or the deployments that are in the way.</summary>
internal sealed record ErrorAnswer([property: JsonRequired] string Message, ErrorDetail[]? Details = null, IdAnswer[]? Deployments = null);

internal sealed record ErrorDetail(string Path, string[] Errors);

internal sealed record IdAnswer(string Id);

/// <summary>The answer of <c>/master/task_state</c>.</summary>
internal sealed record TaskStateAnswer([property: JsonRequired] string State, bool Ended);
