namespace MesosOrleans.Allocation;

/// <summary>A role's weighted dominant share, and the number of its active offer filters.</summary>
internal readonly record struct RoleFigures(double Share, int Filters);
