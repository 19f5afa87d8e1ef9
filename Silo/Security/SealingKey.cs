using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Silo.Security;

/// <summary>A random key of 256 bits. Each use gets a subkey of its own by HKDF, and values are sealed with AES-GCM.</summary>
internal sealed class SealingKey(byte[] bytes)
{
    private const string Prefix = "mesos-key-";
    private const int KeyBytes = 32, NonceBytes = 12, TagBytes = 16, IdBytes = 8, SecretBytes = 20;

    /// <summary>Names the key without revealing it.</summary>
    public string Id => field ??= Convert.ToHexStringLower(Derive("id", IdBytes));

    public static SealingKey Create() => new(RandomNumberGenerator.GetBytes(KeyBytes));

    public static SealingKey? Parse(string line) => line.Trim().Split('-') is ["mesos", "key", var id, { Length: KeyBytes * 2 } hex]
        && hex.All(char.IsAsciiHexDigit) && new SealingKey(Convert.FromHexString(hex)) is var key && key.Id == id ? key : null;

    public string Format() => $"{Prefix}{Id}-{Convert.ToHexStringLower(bytes)}";

    public string LoginSecret(string principal, string salt) => Convert.ToHexStringLower(Derive($"login {principal} {salt}", SecretBytes));

    /// <summary>Returns the nonce, the tag and the ciphertext.</summary>
    public byte[] Seal(byte[] value, string context)
    {
        var box = new byte[NonceBytes + TagBytes + value.Length];
        RandomNumberGenerator.Fill(box.AsSpan(0, NonceBytes));
        using var aes = new AesGcm(Derive("seal", KeyBytes), TagBytes);
        aes.Encrypt(box.AsSpan(0, NonceBytes), value, box.AsSpan(NonceBytes + TagBytes), box.AsSpan(NonceBytes, TagBytes), Utf8(context));
        return box;
    }

    /// <exception cref="CryptographicException">The key or the context is another, or the bytes have changed.</exception>
    public byte[] Open(byte[] box, string context)
    {
        var value = box.Length >= NonceBytes + TagBytes ? new byte[box.Length - NonceBytes - TagBytes] : throw new CryptographicException();
        using var aes = new AesGcm(Derive("seal", KeyBytes), TagBytes);
        aes.Decrypt(box.AsSpan(0, NonceBytes), box.AsSpan(NonceBytes + TagBytes), box.AsSpan(NonceBytes, TagBytes), value, Utf8(context));
        return value;
    }

    private static byte[] Utf8(string text) => Encoding.UTF8.GetBytes(text);

    private byte[] Derive(string purpose, int length) => HKDF.Expand(HashAlgorithmName.SHA256, bytes, length, Utf8(purpose));
}
