using System.Text;
using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos login</c> saves only a login that a silo has accepted.</summary>
internal static class LoginCommand
{
    private const int MaxCodeBytes = 16 << 10;

    private static readonly Flag<string?> Master = Flag.Optional("master", MasterLocator.Kind,
        "Silos to log in to without a code, with --credential and --tls_ca.").FromCommandLineOnly();

    public static readonly FlagSet Set = new FlagSet(
        "mesos login", "Saves a cluster's address, CA and your credential. Reads the code of 'mesos user add' from standard input, "
        + "unless it is given.", [Master, SecurityFlags.Credential, TlsFlags.Authority], "[CODE]")
        .WithRule(values => values.Positional.Length > (values.IsGiven(Master) ? 0 : 1) || (!values.IsGiven(Master)
            && (values.SourceOf(SecurityFlags.Credential), values.SourceOf(TlsFlags.Authority))
                is (FlagSource.CommandLine, _) or (_, FlagSource.CommandLine))
            ? "give one code, or --master with --credential and --tls_ca"
            : null);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var exitCode)) return exitCode;
        var code = values.IsGiven(Master)
            ? null
            : Parse(values.Positional is [not "-" and var text] ? text : Encoding.UTF8.GetString(HiddenInput.Read("Code", MaxCodeBytes)));
        if (code is { Kind: not JoinToken.Login }) throw new CliException($"this token is for {code.Kind}s; 'mesos user add' makes a code");

        using var interrupt = new Interrupt();
        var (masters, login) = (code?.Masters ?? values.Get(Master)!, code?.Credential ?? SecurityFlags.CredentialOf(values));
        var authorities = code is not null ? await JoinClient.FetchPinned(code, interrupt.Token)
            : values.Get(TlsFlags.Authority) is { } path ? await File.ReadAllTextAsync(path)
            : null;
        using var tls = authorities is null ? null : new TlsIdentity(new(authorities));
        using var silos = new SiloTransport(new(masters, tls is not null), tls, login, TimeProvider.System);
        await silos.Send(new(HttpMethod.Get, login is null ? "master/roles" : "master/session"), interrupt.Token);
        if (code is not null) (authorities, masters) = (await silos.Send(LoginRefresh.Request, interrupt.Token)).Read<TrustAnswer>();
        await Console.Out.WriteLineAsync(TerminalText.EscapeLines(SavedLogin.Save(masters, authorities, login)));
        return ExitCodes.Ok;
    }

    public static JoinToken Parse(string text)
    {
        try
        {
            return JoinToken.Parse(text.TrimStart('\uFEFF'));
        }
        catch (FormatException e)
        {
            throw new CliException(e.Message, ExitCodes.BadUsage);
        }
    }
}
