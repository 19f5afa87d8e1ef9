using MesosOrleans.Cli.Transport;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Security;

/// <summary>Finds the page that shows a login code after single sign-on. The browser may be on another machine, as with SSH.</summary>
internal static class SignOnLink
{
    /// <summary>Null means the cluster of the current login.</summary>
    public static async Task<Uri> Find(string? masters, CancellationToken cancel)
    {
        var saved = masters is null ? SavedSettings.Login : SavedLogin.All().FirstOrDefault(login => SavedLogin.HasAddress(login, masters));
        var named = masters ?? SavedLogin.MastersOf(SavedSettings.Login);
        if (named == "") throw new CliException("no cluster is saved yet; give its address with --master=HOST:PORT", ExitCodes.BadUsage);

        var locator = new MasterLocator(named, isTls: true);
        var authorities = saved is null ? null : PrivateFile.ReadOrNull(saved.Authority);
        var answering = authorities is null ? null : await FindAnswering(locator, authorities, cancel);
        return new(answering ?? (await locator.Resolve(cancel))[0], "/ui/login/code");
    }

    private static async Task<Uri?> FindAnswering(MasterLocator locator, string authorities, CancellationToken cancel)
    {
        try
        {
            using var tls = new TlsIdentity(new(authorities));
            using var silos = new SiloTransport(locator, tls, credential: null, TimeProvider.System);
            return (await silos.Send(LoginRefresh.Request, cancel)).Url;
        }
        catch (Exception e) when (e is MasterUnreachableException or CliException or TlsException)
        {
            // The cluster may have a new CA, which the code brings along.
            return null;
        }
    }
}
