namespace Lepton.Benchmarks.Rebalancing;

/// <summary>What may change regions, by the mode of the product that says so.</summary>
/// <param name="Mode"><c>rebalancing.mode</c> in the region file.</param>
internal sealed record MovePolicy(string Name, string Mode, string How)
{
    public static readonly IReadOnlyList<MovePolicy> All =
    [
        new("none", "off", "nobody plans; regions send on what waits"),
        new("pending", "propose", "the coordinator plans and nobody approves, so only what waits moves"),
        new("full", "automatic", "plans are carried out, so running work moves as well"),
    ];

    public static MovePolicy Of(string name) => All.FirstOrDefault(policy => policy.Name == name)
        ?? throw new UsageException($"'{name}' is no policy. Use one of {string.Join(", ", All.Select(policy => policy.Name))}.");
}
