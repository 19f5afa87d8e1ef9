namespace MesosOrleans.Http;

/// <summary>Ends a request with an HTTP status, and a message for the user.</summary>
internal class ApiException(int status, string message) : Exception(message)
{
    public int Status => status;

    public static ApiException NotFound(string kind, string id) => new(404, $"{kind} '{id}' does not exist");
}
