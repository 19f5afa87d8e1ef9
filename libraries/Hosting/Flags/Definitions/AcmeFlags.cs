using System.Buffers.Text;

namespace MesosOrleans.Flags;

/// <summary>The silo's flags for certificates from a public authority.</summary>
internal static class AcmeFlags
{
    public static readonly Flag<Uri?> Directory = Flag.Optional(
        "acme_directory",
        new FlagKind<Uri>("URL", "an https URL, for example https://ca.example.com/directory", text =>
            Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps ? url : throw new FormatException()),
        "ACME directory of the authority that certifies published hosts. Giving it accepts that authority's terms of service.");

    public static readonly Flag<string?> Email =
        Flag.Optional("acme_email", FlagKinds.Word, "Address at which that authority reaches you.");

    public static readonly Flag<string?> Authority =
        Flag.Optional("acme_ca", FlagKinds.Path, "CA certificates for the directory's own HTTPS, if the system does not trust it.");

    public static readonly Flag<string?> BindingId = Flag.Optional(
        "acme_eab_kid", FlagKinds.Word, "Key ID of the external account binding (EAB), if that authority needs an account of yours.");

    public static readonly Flag<byte[]?> BindingKey = Flag.Optional(
        "acme_eab_key", new FlagKind<byte[]>("KEY", "the HMAC key in base64url, as the authority shows it", ParseKey),
        "HMAC key of that binding. Use file://PATH or the environment to hide it from other users.").AsSecret().AsVerbatim();

    public static readonly Flag[] All = [Directory, Email, Authority, BindingId, BindingKey];

    public static string? Validate(FlagValues values) => (values.Get(BindingId), values.Get(BindingKey), values.Get(Directory)) switch
    {
        (null, null, _) => null,
        (null, _, _) or (_, null, _) => "give both --acme_eab_kid and --acme_eab_key, or neither",
        (_, _, null) => "--acme_eab_kid needs --acme_directory",
        _ => null,
    };

    /// <summary>Some authorities show the key in plain base64.</summary>
    private static byte[] ParseKey(string text)
    {
        var key = Base64Url.DecodeFromChars(text.Trim().Replace('+', '-').Replace('/', '_'));
        return key.Length > 0 ? key : throw new FormatException();
    }
}
