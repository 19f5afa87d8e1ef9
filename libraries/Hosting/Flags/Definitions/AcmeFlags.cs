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

    public static readonly Flag[] All = [Directory, Email, Authority];
}
