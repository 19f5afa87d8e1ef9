using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Activators;
using Orleans.Serialization.Cloning;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.GeneratedCodeHelpers;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.Session;
using Orleans.Serialization.TypeSystem;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>
/// Builds an Orleans serializer from a fixed list of Orleans's own codecs. <c>AddSerializer</c> finds codecs by scanning assemblies and
/// closing generic types at run time, which native code cannot do. Here every closed type is named at compile time.
/// </summary>
internal sealed class CodecTable : IServiceProvider, IServiceProviderIsService, ISpecializableCodec
{
    private const DynamicallyAccessedMemberTypes Constructors = PublicConstructors | NonPublicConstructors;

    // The resolver knows only the table's types, so Orleans needs no second list of allowed ones.
    private readonly TypeManifestOptions _manifest = new() { AllowAllTypes = true };
    private readonly Dictionary<Type, Func<object>> _services = [];
    private readonly Dictionary<Type, Func<IFieldCodec>> _genericCodecs = [];
    private readonly List<Type> _types = [];
    private CodecProvider? _provider;

    public IReadOnlyList<Type> Types => _types;

    private CodecProvider Provider => _provider ?? throw new InvalidOperationException("the table is not built yet");

    public void Add<T, [DynamicallyAccessedMembers(PublicConstructors | Interfaces)] TCodec>()
        where TCodec : class, IFieldCodec<T>
    {
        AddWithoutCodec<T>();
        if (typeof(T).IsGenericType)
        {
            // Orleans looks in its manifest only for the open type.
            _genericCodecs.Add(typeof(T), Create<TCodec>);
        }
        else
        {
            _manifest.AddFieldCodec(typeof(TCodec));
        }
    }

    /// <summary>Orleans writes an enum with the codec of its number, and a comparer with that of its class.</summary>
    public void AddWithoutCodec<T>()
    {
        _types.Add(typeof(T));
        _services.Add(typeof(IFieldCodec<T>), () => Provider.GetCodec<T>());
    }

    public void AddValueSerializer<T, [DynamicallyAccessedMembers(PublicConstructors)] TCodec>()
        where T : struct
        where TCodec : class, IValueSerializer<T> => _services.Add(typeof(IValueSerializer<T>), Create<TCodec>);

    public void AddActivator<[DynamicallyAccessedMembers(Constructors)] T>() =>
        _services.Add(typeof(IActivator<T>), () => new BlankActivator<T>());

    public void AddAlias<T>(string alias) => _manifest.WellKnownTypeAliases.Add(alias, typeof(T));

    /// <summary>Call it once, after all types are added.</summary>
    public Serializer Build()
    {
        AddAlias<WellKnownStringComparerCodec>("StringComparer");
        WellKnownTypeIds.AddTo(_manifest);

        // Without this service, ActivatorUtilities looks up a codec's constructor again and compares the two objects. In native code
        // they can differ for good if two threads made their first codecs at once, and every use of that codec then fails.
        _services.Add(typeof(IServiceProviderIsService), () => this);
        _services.Add(typeof(ICodecProvider), () => Provider);
        AddList<ISpecializableCodec>(this);
        AddList<IGeneralizedCodec>(new WellKnownStringComparerCodec());
        AddList<IGeneralizedBaseCodec>();
        AddList<ISpecializableBaseCodec>();
        AddList<IGeneralizedCopier>();
        AddList<ISpecializableCopier>();

        var options = Options.Create(_manifest);
        var resolver = new ListedTypeResolver([.. _types, typeof(WellKnownStringComparerCodec)]);
        var names = new TypeConverter(formatters: [], typeNameFilters: [], typeFilters: [], options, resolver);
        _provider = new CodecProvider(this, options);
        return new Serializer(new SerializerSessionPool(new TypeCodec(names), new WellKnownTypeCollection(options), _provider));
    }

    object? IServiceProvider.GetService(Type serviceType) => _services.GetValueOrDefault(serviceType)?.Invoke();

    bool IServiceProviderIsService.IsService(Type serviceType) => _services.ContainsKey(serviceType);

    bool ISpecializableCodec.IsSupportedType(Type type) => _genericCodecs.ContainsKey(type);

    IFieldCodec ISpecializableCodec.GetSpecializedCodec(Type type) => _genericCodecs[type]();

    private void AddList<TService>(params TService[] services) => _services.Add(typeof(IEnumerable<TService>), () => services);

    private TCodec Create<[DynamicallyAccessedMembers(PublicConstructors)] TCodec>() =>
        OrleansGeneratedCodeHelper.GetService<TCodec>(this, Provider);

    /// <summary>As in Orleans, a type's initializers run only if it has a public constructor without parameters.</summary>
    private sealed class BlankActivator<[DynamicallyAccessedMembers(Constructors)] T> : IActivator<T>
    {
        private readonly bool _hasConstructor = typeof(T).GetConstructor(Type.EmptyTypes) is not null;

        public T Create() => _hasConstructor ? Activator.CreateInstance<T>() : (T)RuntimeHelpers.GetUninitializedObject(typeof(T));
    }
}
