using System.Net.Sockets;
using System.Security.Authentication;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>
/// Downloads from FTP servers, in passive and binary mode. <c>ftps</c> turns the connection to TLS before the login (RFC 4217), whereas
/// Mesos's libcurl expects TLS from the first byte. .NET's FtpWebRequest takes no TLS settings, and downloads a certificate's issuers.
/// </summary>
internal static class FtpDownloadClient
{
    private const int NeedsPassword = 331;

    /// <exception cref="FetchException">The server cannot be reached, or refuses.</exception>
    public static async Task Download(FetchSource.Ftp source, string target, FetchBudget budget, StallWatch stall)
    {
        try
        {
            await using var server = await FtpConnection.Open(source.Uri, stall);
            if (source.IsEncrypted) await server.StartTls();
            await LogIn(server, source.Uri);
            if (source.IsEncrypted)
            {
                await server.Require("PBSZ 0");
                await server.Require("PROT P");
            }

            // A server that lacks this option usually takes UTF-8 names all the same.
            await server.Send("OPTS UTF8 ON");
            await server.Require("TYPE I");
            await using (var content = await server.Retrieve(source.Uri.GetComponents(UriComponents.Path, UriFormat.Unescaped)))
            {
                await DownloadStore.Save(content, target, budget, stall);
            }

            await server.ConfirmTransfer();
        }
        catch (Exception e) when (e is SocketException or AuthenticationException or IOException)
        {
            stall.Token.ThrowIfCancellationRequested();
            throw new FetchException(e.GetBaseException().Message, e);
        }
    }

    private static async Task LogIn(FtpConnection server, Uri uri)
    {
        var login = (uri.UserInfo.Length > 0 ? uri.UserInfo : "anonymous:anonymous@").Split(':', 2);
        var reply = await server.Send($"USER {Uri.UnescapeDataString(login[0])}");
        if (reply.Code == NeedsPassword) reply = await server.Send($"PASS {Uri.UnescapeDataString(login.ElementAtOrDefault(1) ?? "")}");
        if (!reply.IsComplete) throw reply.Refusal;
    }
}
