using System.Reflection;

namespace MesosOrleans.Tests.Architecture;

/// <summary>The types of all product assemblies that this project references, directly or not.</summary>
internal static class ProductTypes
{
    public static IReadOnlyList<Type> All { get; } =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Select(path => Path.GetFileNameWithoutExtension(path))
            .Where(name => name.Split('.') is ["MesosOrleans", not "Tests", ..])
            .SelectMany(name => Assembly.Load(name).GetTypes()),
    ];
}
