using System.Globalization;
using System.IO.Compression;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace MesosOrleans.Generics;

/// <summary>
/// Methods in the form in which the compiler for code ahead of time takes them (<c>--mibc</c>): a zipped assembly whose method <c>AssemblyDictionary</c> names another, which loads the token of each.
/// The compiler passes over those that it does not find.
/// </summary>
internal sealed class MethodList
{
    private readonly MetadataBuilder _metadata = new();
    private readonly Dictionary<string, EntityHandle> _known = [];

    /// <summary>The same methods give the same bytes.</summary>
    /// <param name="path">Of the list.</param>
    /// <param name="assembly">Into which they are to be compiled.</param>
    /// <param name="methods">Each a <see cref="MethodLine"/>.</param>
    public static void Write(string path, string assembly, IEnumerable<string> methods)
    {
        var image = new MethodList().Image(assembly, methods);
        using var zip = new ZipArchive(File.Create(path), ZipArchiveMode.Create);
        var entry = zip.CreateEntry(Path.GetFileName(path) + ".dll", CompressionLevel.SmallestSize);
        entry.LastWriteTime = new DateTimeOffset(2000, 1, 1, 0, 0, 0, TimeSpan.Zero);
        using var content = entry.Open();
        image.WriteContentTo(content);
    }

    private BlobBuilder Image(string assembly, IEnumerable<string> methods)
    {
        var name = _metadata.GetOrAddString(assembly + ".Generics");
        _metadata.AddModule(0, name, _metadata.GetOrAddGuid(Guid.Empty), default, default);
        _metadata.AddAssembly(name, new Version(1, 0, 0, 0), default, default, default, AssemblyHashAlgorithm.None);
        _metadata.AddTypeDefinition(default, default, _metadata.GetOrAddString("<Module>"), default, MetadataTokens.FieldDefinitionHandle(1), MetadataTokens.MethodDefinitionHandle(1));

        var bodies = new MethodBodyStreamEncoder(new BlobBuilder());
        var (group, dictionary) = (new InstructionEncoder(new BlobBuilder()), new InstructionEncoder(new BlobBuilder()));
        foreach (var method in methods)
        {
            Mention(group, Method(method.Split('\t')));
        }

        dictionary.LoadString(_metadata.GetOrAddUserString(assembly + ";"));
        Mention(dictionary, Define("Group", group));
        Define("AssemblyDictionary", dictionary);

        var image = new BlobBuilder();
        new ManagedPEBuilder(PEHeaderBuilder.CreateLibraryHeader(), new MetadataRootBuilder(_metadata), bodies.Builder, deterministicIdProvider: _ => default).Serialize(image);
        return image;

        MethodDefinitionHandle Define(string method, InstructionEncoder code) => _metadata.AddMethodDefinition(
            MethodAttributes.Public | MethodAttributes.Static, default, _metadata.GetOrAddString(method), Signature("0 0 1"), bodies.AddMethodBody(code), default);
    }

    private static void Mention(InstructionEncoder code, EntityHandle method)
    {
        code.OpCode(ILOpCode.Ldtoken);
        code.Token(method);
        code.OpCode(ILOpCode.Pop);
    }

    private EntityHandle Method(string[] parts)
    {
        var owner = parts[0].Split(' ') is [_, var plain] ? Type(plain) : Once(parts[0], () => _metadata.AddTypeSpecification(Signature(parts[0])));
        var member = _metadata.AddMemberReference(owner, _metadata.GetOrAddString(parts[1]), Signature(parts[2]));
        return parts[3].Length == 0 ? member : _metadata.AddMethodSpecification(member, Signature(parts[3]));
    }

    private BlobHandle Signature(string words)
    {
        var blob = new BlobBuilder();
        foreach (var word in words.Split(' '))
        {
            blob.WriteCompressedInteger(int.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : CodedIndex.TypeDefOrRefOrSpec(Type(word)));
        }

        return _metadata.GetOrAddBlob(blob);
    }

    private EntityHandle Type(string name) => Once(name, () =>
    {
        if (name.LastIndexOf('/') is > 0 and var inner)
        {
            return _metadata.AddTypeReference(Type(name[..inner]), default, _metadata.GetOrAddString(name[(inner + 1)..]));
        }

        var parts = name.Split(':', 3);
        var assembly = Once(parts[0], () => _metadata.AddAssemblyReference(_metadata.GetOrAddString(parts[0]), new Version(0, 0, 0, 0), default, default, default, default));
        return _metadata.AddTypeReference(assembly, _metadata.GetOrAddString(parts[1]), _metadata.GetOrAddString(parts[2]));
    });

    private EntityHandle Once(string key, Func<EntityHandle> add) => _known.TryGetValue(key, out var handle) ? handle : _known[key] = add();
}
