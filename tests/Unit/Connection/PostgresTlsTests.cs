using MesosOrleans.Connection;
using Npgsql;
using Xunit;

namespace MesosOrleans.Tests.Unit.Connection;

public sealed class PostgresTlsTests
{
    [Theory]
    [InlineData("db.example.com", "", SslMode.VerifyFull), InlineData("localhost.example.com", "", SslMode.VerifyFull)]
    [InlineData("10.0.0.9", "SSL Mode=", SslMode.VerifyFull), InlineData("10.0.0.9", "Password='a;SSL Mode=Disable'", SslMode.VerifyFull)]
    [InlineData("10.0.0.9", "sslmode=Prefer", SslMode.Prefer), InlineData("10.0.0.9", "ssl mode=Disable", SslMode.Disable)]
    [InlineData("127.0.0.2", "", SslMode.Prefer), InlineData("::1", "", SslMode.Prefer), InlineData("LocalHost", "", SslMode.Prefer)]
    [InlineData("/run/postgresql", "", SslMode.Prefer), InlineData("@postgres", "", SslMode.Prefer)]
    public void Only_another_machine_without_a_mode_of_its_own_gets_the_default(string host, string options, SslMode expected)
    {
        var connection = PostgresTls.WithDefaultMode($"Host=127.0.0.1,{host};{options}", host);

        Assert.Equal(expected, new NpgsqlConnectionStringBuilder(connection).SslMode);
    }
}
