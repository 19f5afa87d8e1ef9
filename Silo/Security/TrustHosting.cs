using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Security;

internal static class TrustHosting
{
    /// <summary>Adds the store of secrets, and for a cluster from <c>mesos init</c> its users, tokens and CA.</summary>
    public static void AddTrust(this IServiceCollection services, FlagValues flags, SiloIdentity? identity, TlsIdentity? tls)
    {
        services.AddSingleton(new SecretKeyFile(SecurityFolder.OfWorkDir(flags.Get(SiloFlags.WorkDir)).SecretsKey));
        services.AddSingleton<SecretStore>().AddSingleton<SecretWriter>().AddSingleton<SecretUse>().AddSingleton<SiloSyncService>();
        services.AddSingleton<LogoutStore>();
        services.AddSingleton<RightsMemory>();
        services.AddSingleton<ISecretSource>(provider => provider.GetRequiredService<SiloSyncService>());
        services.AddHostedService(provider => provider.GetRequiredService<SiloSyncService>());
        if (identity is null) return;
        services.AddSingleton(identity).AddSingleton<IUserDirectory>(identity).AddSingleton(tls!);
        services.AddSingleton<AccessStore>().AddSingleton<NodeConnections>().AddSingleton<JoinEndpoint>().AddSingleton<UserStreams>();
        services.AddSingleton<SignOn.SignOnFlow>();
        services.AddSingleton<NodeRetirement>().AddHostedService<EphemeralNodesService>();
    }
}
