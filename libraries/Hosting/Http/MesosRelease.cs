namespace MesosOrleans.Http;

/// <summary>The releases of Mesos whose words are spoken here; existing tools read them to know which fields and calls to expect. Plain numbers with dots: some split them.</summary>
public static class MesosRelease
{
    /// <summary>Of the documents whose names end in <c>.json</c>.</summary>
    public const string OfDocuments = "0.19.0";

    /// <summary>Of the HTTP APIs, and of the documents that tools ask without <c>.json</c>.</summary>
    public const string OfApis = "1.11.0";
}
