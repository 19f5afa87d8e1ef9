using System.Collections.Immutable;

namespace MesosOrleans.Security;

/// <summary>Asks to seal all secrets with another key.</summary>
/// <param name="KeyId">The new key.</param>
/// <param name="Seal">Encrypts a secret's value with that key.</param>
/// <param name="Force">Goes on although a secret cannot be read. That secret keeps its record, so it opens if its key returns.</param>
internal sealed record KeyChangeRequest(string KeyId, Func<StoredSecret, byte[], byte[]> Seal, bool Force);

/// <summary>The head and the records to store together.</summary>
internal sealed record ResealedSecrets(SecretsHead Head, ImmutableArray<StoredSecret> Secrets);

/// <summary>
/// Changes the key of the secrets in two writes. The first announces the key, so that every silo stores it. The second seals all secrets
/// with it, and keeps their versions, so that no task counts as outdated.
/// </summary>
internal static class SecretKeyChange
{
    public static AccessRefusal? Validate(SecretCatalog catalog, bool force)
    {
        if (force) return null;
        var problem = catalog.Secrets.Values.Select(catalog.Decrypt).FirstOrDefault(one => one.Value is null).Problem;
        return problem is null ? null : new(
            RefusalCause.Conflict, $"A secret cannot be read: {problem}. If the key is lost, give --force and set the secrets again");
    }

    public static SecretsHead Announce(SecretsHead head, string keyId) => head with { KeyIds = [.. head.KeyIds.Union([keyId])] };

    public static Decision<ResealedSecrets> Activate(SecretCatalog catalog, KeyChangeRequest request)
    {
        if (Validate(catalog, request.Force) is { } refusal) return refusal;

        var resealed = ImmutableArray.CreateBuilder<StoredSecret>();
        foreach (var secret in catalog.Secrets.Values)
        {
            if (catalog.Decrypt(secret).Value is not { } value) continue;
            resealed.Add(secret with { KeyId = request.KeyId, Sealed = request.Seal(secret, value) });
        }

        return new ResealedSecrets(catalog.Head with { ActiveKeyId = request.KeyId }, resealed.ToImmutable());
    }
}
