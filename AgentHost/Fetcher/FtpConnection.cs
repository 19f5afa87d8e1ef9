using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using MesosOrleans.Connection;

namespace MesosOrleans.AgentHost.Fetcher;

/// <summary>The last line of an FTP server's reply.</summary>
internal sealed record FtpReply(int Code, string Line)
{
    public bool IsPreliminary => Code is >= 100 and < 200;

    public bool IsComplete => Code is >= 200 and < 300;

    public FetchException Refusal => new($"the server answered '{Line}'");
}

/// <summary>The control connection to an FTP server (RFC 959). A refusal is a <see cref="FetchException"/>.</summary>
internal sealed partial class FtpConnection(Socket socket, string host, StallWatch stall) : IAsyncDisposable
{
    private const int ReplyBytesMax = 64 << 10;

    private Stream _control = new NetworkStream(socket, ownsSocket: true);

    public static async Task<FtpConnection> Open(Uri uri, StallWatch stall)
    {
        var connection = new FtpConnection(await Connect(new DnsEndPoint(uri.IdnHost, uri.Port), stall.Token), uri.IdnHost, stall);
        try
        {
            var greeting = await connection.Read();
            if (greeting.IsPreliminary) greeting = await connection.Read();
            return greeting.IsComplete ? connection : throw greeting.Refusal;
        }
        catch
        {
            await connection.DisposeAsync();
            throw;
        }
    }

    /// <summary><see cref="FetchPlan"/> has refused a URI with a line break, which would begin another command.</summary>
    public async Task<FtpReply> Send(string command)
    {
        await _control.WriteAsync(Encoding.UTF8.GetBytes(command + "\r\n"), stall.Token);
        return await Read();
    }

    public async Task<FtpReply> Require(string command)
    {
        var reply = await Send(command);
        return reply.IsComplete ? reply : throw reply.Refusal;
    }

    public async Task StartTls()
    {
        await Require("AUTH TLS");
        _control = await Encrypt(_control);
    }

    /// <summary>Returns the file's content. Only <see cref="ConfirmTransfer"/> tells whether it was whole.</summary>
    public async Task<Stream> Retrieve(string path)
    {
        Stream data = new NetworkStream(await Connect(await AskForDataAddress(), stall.Token), ownsSocket: true);
        try
        {
            var reply = await Send($"RETR {path}");
            if (!reply.IsPreliminary) throw reply.Refusal;
            return _control is SslStream ? await Encrypt(data) : data;
        }
        catch
        {
            await data.DisposeAsync();
            throw;
        }
    }

    public async Task ConfirmTransfer()
    {
        var reply = await Read();
        if (!reply.IsComplete) throw reply.Refusal;
    }

    public ValueTask DisposeAsync() => _control.DisposeAsync();

    private static async Task<Socket> Connect(EndPoint address, CancellationToken cancel)
    {
        var made = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await made.ConnectAsync(address, cancel);
            return made;
        }
        catch
        {
            made.Dispose();
            throw;
        }
    }

    // The address in the reply does not count: it is wrong behind NAT, and would let the server choose another machine.
    private async Task<IPEndPoint> AskForDataAddress()
    {
        var server = ((IPEndPoint)socket.RemoteEndPoint!).Address;
        var isVersion4 = server.IsIPv4MappedToIPv6 || server.AddressFamily == AddressFamily.InterNetwork;
        var reply = await Require(isVersion4 ? "PASV" : "EPSV");
        var match = (isVersion4 ? PassivePort() : ExtendedPassivePort()).Match(reply.Line);
        var port = (256 * Number(match.Groups["high"])) + Number(match.Groups["low"]);
        return port is > 0 and <= IPEndPoint.MaxPort ? new(server, port) : throw reply.Refusal;

        static int Number(Group digits) => digits.Success ? int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture) : 0;
    }

    private async Task<Stream> Encrypt(Stream plain)
    {
        var options = TlsSettings.PublicClient();
        options.TargetHost = host;
        var encrypted = new SslStream(plain);
        try
        {
            await encrypted.AuthenticateAsClientAsync(options, stall.Token);
            return encrypted;
        }
        catch
        {
            await encrypted.DisposeAsync();
            throw;
        }
    }

    // This reads byte by byte, so that no plain text that follows a reply can count as sent over TLS.
    private async Task<FtpReply> Read()
    {
        var line = new List<byte>();
        var next = new byte[1];
        string? code = null;
        for (var count = 0; count < ReplyBytesMax; count++)
        {
            if (await _control.ReadAsync(next, stall.Token) == 0) throw new FetchException("the server has closed the connection");
            line.Add(next[0]);
            if (next[0] != '\n') continue;
            var text = Encoding.UTF8.GetString([.. line]).TrimEnd();
            line.Clear();
            code ??= ReplyCode().IsMatch(text) ? text[..3] : throw new FetchException("the server does not speak FTP");
            if (text != code && !text.StartsWith(code + ' ', StringComparison.Ordinal)) continue;
            stall.Heard();
            return new(int.Parse(code, CultureInfo.InvariantCulture), text);
        }

        throw new FetchException($"the server's reply is longer than {ReplyBytesMax} bytes");
    }

    [GeneratedRegex("^[1-5][0-9]{2}([ -]|$)")]
    private static partial Regex ReplyCode();

    [GeneratedRegex("([0-9]{1,3}, *){4}(?<high>[0-9]{1,3}), *(?<low>[0-9]{1,3})")]
    private static partial Regex PassivePort();

    [GeneratedRegex(@"\(\D{3}(?<low>[0-9]{1,5})\D\)")]
    private static partial Regex ExtendedPassivePort();
}
