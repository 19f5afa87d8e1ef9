using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Libprocess;

internal static class LinkExtensions
{
    public static void Send<T>(this Link link, Pid from, Pid to, MessageType<T> type, T message) =>
        link.Send(new Message(from, to.Id, type.Name, type.Write(message)));
}
