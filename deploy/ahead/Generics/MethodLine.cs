using System.Globalization;
using System.Reflection;
using System.Reflection.Metadata;

namespace MesosOrleans.Generics;

/// <summary>
/// A method as text that names it in any build: its type, its name, its signature and its type arguments, with tabs between. All but the name are signatures of ECMA-335 II.23.2 as words:
/// a number, or <c>ASSEMBLY:NAMESPACE:TYPE/INNER</c> where a token would stand.
/// </summary>
internal static class MethodLine
{
    /// <summary>Code is shared by all reference types under this one, which the compiler looks for in an assembly that does not exist.</summary>
    private const string Shared = "System.__Canon", SharedAssembly = "System.Private.Canon";

    private const int HasThis = 0x20, Generic = 0x10, Instantiation = 0x0A;

    private static readonly HashSet<string> OfTheProgram = [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)];

    /// <summary>Null: it has a part that is not written (a function pointer, an array of several dimensions), or one of a hook, which the program does not come with.</summary>
    public static string? Of(MethodBase method)
    {
        var open = method.Module.ResolveMethod(method.MetadataToken)!;
        var arguments = method.IsGenericMethod ? method.GetGenericArguments() : [];
        string?[] head = [Word((method.IsStatic ? 0 : HasThis) | (method.IsGenericMethod ? Generic : 0)), .. method.IsGenericMethod ? [Word(arguments.Length)] : Array.Empty<string>()];
        var result = open is MethodInfo { ReturnParameter: var returned } ? Words(returned) : Words(typeof(void));
        string?[][] parts =
        [
            Words(method.DeclaringType!), [method.Name], [.. head, Word(open.GetParameters().Length), .. result, .. open.GetParameters().SelectMany(Words)],
            method.IsGenericMethod ? [Word(Instantiation), Word(arguments.Length), .. arguments.SelectMany(Words)] : [],
        ];
        return parts.Any(part => part.Contains(null)) ? null : string.Join('\t', parts.Select(part => string.Join(' ', part)));
    }

    private static string?[] Words(ParameterInfo parameter) =>
    [
        .. parameter.GetRequiredCustomModifiers().SelectMany(modifier => new[] { Word(SignatureTypeCode.RequiredModifier), Name(modifier) }), .. Words(parameter.ParameterType),
    ];

    private static string?[] Words(Type type) => type switch
    {
        { IsGenericParameter: true } => [Word(type.IsGenericMethodParameter ? SignatureTypeCode.GenericMethodParameter : SignatureTypeCode.GenericTypeParameter), Word(type.GenericParameterPosition)],
        { IsByRef: true } => [Word(SignatureTypeCode.ByReference), .. Words(type.GetElementType()!)],
        { IsPointer: true } => [Word(SignatureTypeCode.Pointer), .. Words(type.GetElementType()!)],
        { IsSZArray: true } => [Word(SignatureTypeCode.SZArray), .. Words(type.GetElementType()!)],
        { IsArray: true } or { IsFunctionPointer: true } => [null],
        { IsGenericType: true } =>
            [Word(SignatureTypeCode.GenericTypeInstance), .. Named(type.GetGenericTypeDefinition()), Word(type.GetGenericArguments().Length), .. type.GetGenericArguments().SelectMany(Words)],
        _ when type.IsPrimitive || type == typeof(void) || type == typeof(string) || type == typeof(object) => [Word(Enum.Parse<SignatureTypeCode>(type.Name))],
        _ => Named(type),
    };

    private static string?[] Named(Type type) => [Word((int)(type.IsValueType ? SignatureTypeKind.ValueType : SignatureTypeKind.Class)), Name(type)];

    private static string? Name(Type type) =>
        OfTheProgram.Contains(type.Assembly.Location) ? $"{(type.FullName == Shared ? SharedAssembly : type.Assembly.GetName().Name)}:{Nested(type)}" : null;

    /// <summary>As it stands in the metadata; <see cref="Type.FullName"/> would escape some of the letters that compilers use.</summary>
    private static string Nested(Type type) => type.DeclaringType is { } outer ? $"{Nested(outer)}/{Plain(type.Name)}" : $"{type.Namespace}:{Plain(type.Name)}";

    private static string Plain(string name) => name.Replace("\\", "", StringComparison.Ordinal);

    private static string Word(SignatureTypeCode code) => Word((int)code);

    private static string Word(int number) => number.ToString(CultureInfo.InvariantCulture);
}
