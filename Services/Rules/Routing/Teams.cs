namespace MesosOrleans.Services;

internal static class Teams
{
    /// <summary>A member can make up any number of roles below its own, so only the top-level role stands for a team.</summary>
    public static string Of(string role) => role.Split('/')[0];
}
