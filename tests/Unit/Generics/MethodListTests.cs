using System.Buffers.Binary;
using System.IO.Compression;
using System.Reflection;
using System.Runtime.Loader;
using MesosOrleans.Generics;
using Xunit;

namespace MesosOrleans.Tests.Unit.Generics;

public sealed class MethodListTests : IDisposable
{
    // ldtoken, the token, pop.
    private const int MentionLength = 6;

    private readonly string _directory = Directory.CreateTempSubdirectory("mesos-generics").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void The_runtime_finds_each_method_of_a_list_again()
    {
        MethodBase[] methods =
        [
            typeof(Sample<long>).TypeInitializer!,
            .. typeof(Dictionary<Guid, string[]>).GetConstructors(),
            .. typeof(List<(int, object)>.Enumerator).GetMethods(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly),
            typeof(Sample<Guid>).GetMethod(nameof(Sample<>.Take))!.MakeGenericMethod(typeof(DayOfWeek?)),
            typeof(Array).GetMethod(nameof(Array.Empty))!.MakeGenericMethod(typeof(nint)),
        ];
        var path = Path.Combine(_directory, "Any.mibc");

        MethodList.Write(path, "Any", methods.Select(method => MethodLine.Of(method)!));

        using var zip = ZipFile.OpenRead(path);
        zip.GetEntry("Any.mibc.dll")!.ExtractToFile(path + ".dll");
        var list = new AssemblyLoadContext(null, isCollectible: true).LoadFromAssemblyPath(path + ".dll").ManifestModule;
        var code = list.GetMethod("Group")!.GetMethodBody()!.GetILAsByteArray()!;
        Assert.Equal(methods, code.Chunk(MentionLength).Select(mention => list.ResolveMethod(BinaryPrimitives.ReadInt32LittleEndian(mention.AsSpan(1)))));
    }

    [Fact]
    public void A_method_with_a_part_that_cannot_be_written_has_no_line() => Assert.Null(MethodLine.Of(typeof(List<int[,]>).GetMethod(nameof(List<>.Clear))!));

    [Theory]
    [InlineData(typeof(GrainId), "Orleans.Core.Abstractions")]
    [InlineData(typeof(List<Protocol.SlaveId>), "MesosOrleans.Grains.Interfaces")]
    [InlineData(typeof(Guid), "Program")]
    public void A_method_belongs_with_its_own_type_argument_and_not_with_that_of_its_type(Type argument, string home)
    {
        var method = typeof(Sample<Orleans.Serialization.Serializer>).GetMethod(nameof(Sample<>.Take))!.MakeGenericMethod(argument);

        Assert.Equal(home, MethodHome.Of(MethodLine.Of(method)!, "Program"));
    }

    private abstract class Sample<T>
    {
        protected static readonly T[] Some = new T[1];

        public abstract ref readonly T Take<TOther>(in TOther other, Sample<T> same, out List<T> all);
    }
}
