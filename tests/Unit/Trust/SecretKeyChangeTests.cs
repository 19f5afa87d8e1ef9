using MesosOrleans.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class SecretKeyChangeTests
{
    private static readonly StoredSecret Readable = new("shop", "db", 5, "old", [1]), Lost = new("ads", "db", 6, "lost", [2]);

    [Fact]
    public void An_announced_key_seals_nothing_yet_and_is_listed_once()
    {
        var head = SecretKeyChange.Announce(SecretKeyChange.Announce(CatalogOf().Head, "new"), "new");

        Assert.Equal(["old", "new"], head.KeyIds);
        Assert.Equal("old", head.ActiveKeyId);
    }

    [Fact]
    public void A_secret_gets_the_new_key_and_keeps_its_version()
    {
        var next = Activate(CatalogOf(Readable), force: false).Next!;

        var secret = Assert.Single(next.Secrets);
        Assert.Equal("new", next.Head.ActiveKeyId);
        Assert.Equal("new", secret.KeyId);
        Assert.Equal([1, 9], secret.Sealed);
        Assert.Equal(Readable.VersionLabel, secret.VersionLabel);
    }

    [Fact]
    public void An_unreadable_secret_stops_the_change_and_with_force_keeps_its_record()
    {
        var catalog = CatalogOf(Readable, Lost);

        Assert.Contains("its key is missing", Activate(catalog, force: false).Refusal!.Message, StringComparison.Ordinal);
        Assert.Equal([Readable.Key], Activate(catalog, force: true).Next!.Secrets.Select(secret => secret.Key));
    }

    private static SecretCatalog CatalogOf(params StoredSecret[] secrets) => new(
        new(1, ["old"], "old"), secrets.ToDictionary(secret => secret.Key),
        secret => secret.KeyId == "old" ? new(secret.Sealed) : new(null, "its key is missing"));

    private static Decision<ResealedSecrets> Activate(SecretCatalog catalog, bool force) =>
        SecretKeyChange.Activate(catalog, new("new", (_, value) => [.. value, 9], force));
}
