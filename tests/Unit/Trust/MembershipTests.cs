using System.Security.Cryptography.X509Certificates;
using MesosOrleans.AgentHost.Joining;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Silo.Security;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

/// <summary>How an agent starts when a file of its security folder is missing, empty, cut short or another machine's.</summary>
public sealed class MembershipTests : IDisposable
{
    private static readonly string[] Damages = ["missing", "empty", "cut", "foreign"];

    private readonly TemporaryFolder _temporary = new();
    private readonly CertificateAuthority _authority;
    private readonly JoinToken _token;

    public MembershipTests()
    {
        var key = SealingKey.Create();
        _authority = new(CertificateAuthority.Create(key, DateTimeOffset.UtcNow), key, TimeSpan.FromDays(1));
        _token = new(JoinToken.Agent, "127.0.0.1:1", Certificates.Fingerprint(_authority.Certificate), new("first", "secret"));
    }

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData("node.crt", "Renew", "Renew"), InlineData("node.key", "Refuse", "Join"), InlineData("credential", "Refuse", "Join")]
    [InlineData("token_id", "Resume", "Resume")]
    public void Each_damage_of_a_file_has_one_cure(string file, string withoutToken, string withToken)
    {
        foreach (var damage in Damages)
        {
            var folder = Joined(damage);
            Damage(folder.In(file), damage);

            Assert.Equal((damage, withoutToken, withToken), (damage, Step(folder, null), Step(folder, _token)));
            Assert.Contains(withoutToken == "Refuse" ? file : "", Problem(folder), StringComparison.Ordinal);
        }
    }

    [Theory, InlineData("missing"), InlineData("empty"), InlineData("cut")]
    public void Only_a_token_can_replace_the_authority(string damage)
    {
        var folder = Joined("agent");
        Damage(folder.Authority, damage);

        Assert.Equal(("Refuse", "Join"), (Step(folder, null), Step(folder, _token)));
        Assert.Contains("ca.crt", Problem(folder), StringComparison.Ordinal);
    }

    [Fact]
    public void A_retired_machine_returns_only_with_another_token_unless_it_is_ephemeral()
    {
        var folder = Joined("agent");
        File.Delete(folder.Key);
        File.Delete(folder.Certificate);

        Assert.Equal(("Refuse", "Refuse"), (Step(folder, null), Step(folder, _token)));
        Assert.Equal("Join", Step(folder, _token with { Credential = new("second", "secret") }));

        File.WriteAllText(folder.Ephemeral, "");
        Assert.Equal(("Refuse", "Join"), (Step(folder, null), Step(folder, _token)));
    }

    [Fact]
    public void A_member_joins_again_only_for_a_new_token_of_an_unknown_authority()
    {
        var folder = Joined("agent");
        var second = _token with { Credential = new("second", "secret") };

        Assert.Equal(("Resume", "Resume"), (Step(folder, second), Step(folder, _token with { Pin = "dropped" })));
        Assert.Equal("Join", Step(folder, second with { Pin = "new" }));
    }

    private static string Step(SecurityFolder folder, JoinToken? token) =>
        MembershipRule.Decide(MembershipFiles.Read(folder, token)).Step.ToString();

    private static string Problem(SecurityFolder folder) => MembershipRule.Decide(MembershipFiles.Read(folder, null)).Problem ?? "";

    private void Damage(string path, string damage)
    {
        var text = File.ReadAllText(path);
        if (damage == "missing") File.Delete(path);
        else if (damage == "foreign") File.Copy(Joined("other").In(Path.GetFileName(path)), path, overwrite: true);
        else File.WriteAllText(path, damage == "cut" ? text[..(text.Length / 2)] : "");
    }

    private SecurityFolder Joined(string name)
    {
        var folder = SecurityFolder.OfWorkDir($"{_temporary.Path}/{name}");
        using var pair = folder.OpenKey();
        var key = new PublicKey(pair);
        var id = Certificates.NodeId(key);
        File.WriteAllText(folder.Authority, _authority.Certificate.ExportCertificatePem());
        File.WriteAllText(folder.Certificate, _authority.Issue(key, JoinToken.Agent, id, [name], DateTimeOffset.UtcNow));
        folder.WriteCredential(new($"agent/{id}", "secret"));
        folder.WriteSettings([new("master", _token.Masters)]);
        JoinClient.Remember(folder, _token);
        return folder;
    }
}
