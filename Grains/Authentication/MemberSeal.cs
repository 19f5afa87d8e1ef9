using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Authentication;

/// <summary>
/// Seals what a silo lets out of its hands and wants back, such as the state of a page, so that every member of the cluster can open it and nobody else can read or make it. The key is drawn when the process starts and is never
/// written anywhere; each sealed text carries it, encrypted for each member with the secret that its key pair and the sealing silo's have in common. So there is no key to configure, to store or to rotate, and what a silo has
/// sealed can be opened when it is gone.
/// </summary>
/// <remarks>
/// The bytes: the ID of the silo's public key (8), the number of members (1), for each its ID (8) and the encrypted key (nonce 12, tag 16, 32), then the text (nonce 12, tag 16, as long as it was). AES-256-GCM; a purpose has a key of
/// its own by HKDF-SHA-256.
/// </remarks>
public sealed class MemberSeal(SessionSigner own, ISessionKeys members)
{
    private const int IdLength = 8;
    private const int KeyLength = 32;
    private const int NonceLength = 12;
    private const int TagLength = 16;
    private const int LockLength = NonceLength + TagLength;
    private const int BoxLength = IdLength + LockLength + KeyLength;

    private readonly byte[] _key = RandomNumberGenerator.GetBytes(KeyLength);
    private volatile Head _head = new([], []);

    /// <summary>Seals a text for those who are members now.</summary>
    /// <param name="text">Any bytes.</param>
    /// <param name="purpose">Without it nobody opens it: what was sealed for one thing is not taken for another.</param>
    public byte[] Close(ReadOnlySpan<byte> text, string purpose)
    {
        ArgumentNullException.ThrowIfNull(purpose);
        var head = HeadFor(members.Living).Bytes;
        var whole = new byte[head.Length + LockLength + text.Length];
        head.CopyTo(whole.AsSpan());
        Encrypt(KeyOf(_key, purpose), text, whole.AsSpan(head.Length));
        return whole;
    }

    /// <summary>What was sealed by this silo, or for it by another member.</summary>
    /// <exception cref="CryptographicException">It was not, or for another purpose, or it was changed.</exception>
    public byte[] Open(ReadOnlySpan<byte> whole, string purpose)
    {
        ArgumentNullException.ThrowIfNull(purpose);
        if (whole.Length <= IdLength || whole.Length < IdLength + 1 + (whole[IdLength] * BoxLength) + LockLength)
        {
            throw new CryptographicException("The sealed data is too short to come from a silo of this cluster.");
        }

        var boxes = whole.Slice(IdLength + 1, whole[IdLength] * BoxLength);
        var key = OpenBox(Convert.ToHexStringLower(whole[..IdLength]), boxes);
        return Decrypt(KeyOf(key, purpose), whole[(IdLength + 1 + boxes.Length)..]);
    }

    private byte[] OpenBox(string sealer, ReadOnlySpan<byte> boxes)
    {
        var ownId = Convert.FromHexString(SessionSigner.IdOf(own.PublicKey));
        for (; !boxes.IsEmpty; boxes = boxes[BoxLength..])
        {
            if (boxes[..IdLength].SequenceEqual(ownId) && members.Find(sealer) is { } publicKey)
            {
                return Decrypt(own.SecretWith(publicKey), boxes[IdLength..BoxLength]);
            }
        }

        throw new CryptographicException("The data was sealed by another cluster, or before this silo joined.");
    }

    private Head HeadFor(IReadOnlyList<string> living)
    {
        var head = _head;
        if (!ReferenceEquals(head.Members, living))
        {
            _head = head = new Head(living, MakeHead(living));
        }

        return head;
    }

    private byte[] MakeHead(IReadOnlyList<string> living)
    {
        var count = Math.Min(living.Count, byte.MaxValue);
        var head = new byte[IdLength + 1 + (count * BoxLength)];
        Convert.FromHexString(SessionSigner.IdOf(own.PublicKey)).CopyTo(head, 0);
        head[IdLength] = (byte)count;
        for (var i = 0; i < count; i++)
        {
            var box = head.AsSpan(IdLength + 1 + (i * BoxLength), BoxLength);
            Convert.FromHexString(SessionSigner.IdOf(living[i])).CopyTo(box);
            Encrypt(own.SecretWith(living[i]), _key, box[IdLength..]);
        }

        return head;
    }

    private static byte[] KeyOf(byte[] key, string purpose) => HKDF.DeriveKey(HashAlgorithmName.SHA256, key, KeyLength, info: Encoding.UTF8.GetBytes(purpose));

    private static void Encrypt(byte[] key, ReadOnlySpan<byte> text, Span<byte> locked)
    {
        using var cipher = new AesGcm(key, TagLength);
        RandomNumberGenerator.Fill(locked[..NonceLength]);
        cipher.Encrypt(locked[..NonceLength], text, locked[LockLength..], locked[NonceLength..LockLength]);
    }

    private static byte[] Decrypt(byte[] key, ReadOnlySpan<byte> locked)
    {
        using var cipher = new AesGcm(key, TagLength);
        var text = new byte[locked.Length - LockLength];
        cipher.Decrypt(locked[..NonceLength], locked[LockLength..], locked[NonceLength..LockLength], text);
        return text;
    }

    private sealed record Head(IReadOnlyList<string> Members, byte[] Bytes);
}
