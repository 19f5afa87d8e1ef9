using MesosOrleans.Security;

namespace MesosOrleans.Slaves;

/// <summary>This silo's copy of the stored secrets.</summary>
internal interface ISecretSource
{
    /// <summary>Null until the silo has read them once. The first question makes it do so.</summary>
    SecretCatalog? Catalog { get; }
}
