using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// The secret of each executor, which the agent gives it in its environment and wants to see with each call: a code over whose executor it is, so that one that knows the IDs of another still cannot speak for it,
/// and a restarted agent knows all of them again without having kept any. Mesos 1.x gives a signed document under the same name; executors hand back either without reading it.
/// </summary>
/// <param name="key">Of this agent, random, of <see cref="KeyLength"/> bytes.</param>
/// <param name="areRequired">Whether an executor that shows none is refused too.</param>
internal sealed class ExecutorSecrets(byte[] key, bool areRequired)
{
    /// <summary>What tells an executor of its own.</summary>
    public const string Variable = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

    public const int KeyLength = 32, TokenLength = 43;

    public bool AreRequired => areRequired;

    public string Of(FrameworkId framework, ExecutorId executor) => Base64Url.EncodeToString(CodeOf(framework, executor));

    /// <summary>Whether what was shown is the secret of this executor. Takes as long whatever was shown.</summary>
    public bool IsOf(string shown, FrameworkId framework, ExecutorId executor) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(shown), Encoding.UTF8.GetBytes(Of(framework, executor)));

    // The length keeps the two IDs apart.
    private byte[] CodeOf(FrameworkId framework, ExecutorId executor) =>
        HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{framework.Value.Length}:{framework.Value}{executor.Value}"));
}
