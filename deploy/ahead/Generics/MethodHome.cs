namespace MesosOrleans.Generics;

/// <summary>
/// Into which assembly a generic method is compiled. .NET 10 finds the methods of a generic type in any; one with type arguments of its own it finds only in the assembly that defines those, unless they are
/// .NET's core types. That is every method of Orleans's serializer, which takes the type of its buffer so.
/// </summary>
internal static class MethodHome
{
    /// <summary>The assembly of its first own type argument that is ours or Orleans's; if it has none, the program.</summary>
    /// <param name="method">A <see cref="MethodLine"/>.</param>
    /// <param name="program">The assembly of the program that needed it.</param>
    public static string Of(string method, string program) => method.Split('\t')[^1].Split(' ').Select(word => word.Split(':')[0])
        .FirstOrDefault(assembly => assembly.Split('.')[0] is "Orleans" or "MesosOrleans", program);
}
