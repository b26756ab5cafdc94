using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;

namespace Lepton.Simulation.World;

/// <summary>Gives drawn jobs environments, inputs, early stopping and tolerated failures.</summary>
internal sealed class Pipelines(ulong seed, ImmutableArray<RegionId> regions)
{
    /// <summary>An input of this size is too dear for a task to take to another region by itself.</summary>
    public const long InputBytes = 400_000_000;

    /// <summary>The keys of an environment that no node can build, and of one that some nodes cannot.</summary>
    private const string Broken = "broken", Fragile = "fragile";

    private SeedStream _chance = SeedStream.For(seed, "pipelines");
    private SeedStream _inputs = SeedStream.For(seed, "inputs");
    private SeedStream _splits = SeedStream.For(seed, "splits");
    private int _ownInputs;

    public static bool HasChanged(TaskTemplate template) => template.Inputs is [{ Object.Version: "0" }];

    public static bool Fails(string key, NodeId node) =>
        key == Broken || (key == Fragile && node.ToString().Sum(c => c) % 3 == 0);

    public JobSpec Add(JobSpec spec) => spec with { Groups = [.. spec.Groups.Select(Add).Select(WithRoutes)] };

    private static InputRef ObjectOf(int index) => new($"s3://corpus/{index}", null, 1L << 30) { Version = "1" };

    /// <summary>A job is refused unless its inputs are pinned, and have routes.</summary>
    private TaskGroup WithRoutes(TaskGroup group) => !group.Template.NeedsRoutes ? group : group with
    {
        Template = group.Template with { Routes = [.. regions.Select(to => new DataRoute(to, 0, RouteBar.None))] },
    };

    private TaskGroup Add(TaskGroup group)
    {
        if (group.Compares is not null) return group;
        var isPlain = group is { Copies: null, Template.IsGang: false };
        var template = group.Template;
        if (_chance.Chance(0.6))
        {
            var isAnywhere = isPlain && template is { Spread: null, Affinity: [], AntiAffinity: [] };
            var key = _chance.Chance(0.1) ? Broken
                : isAnywhere && _chance.Chance(0.3) ? Fragile
                : $"key{_chance.Next(6)}";
            template = template with { Setup = new TaskSetup(SetupKind.Script, null) { Key = key } };
        }

        if (_inputs.Chance(0.5))
        {
            var version = _inputs.Chance(0.5) ? _inputs.Next(8) : 8 + _ownInputs++;
            var stored = new StoredObject("s3://corpus/model", InputBytes, $"{version}");
            template = template with { Inputs = [PinnedInput.Of("model", stored, regions[version % regions.Length])] };
        }

        if (!isPlain || group.Count == 1) return group with { Template = template };
        if (group is { Inputs: [], GridRows: [] } && _splits.Chance(0.5))
        {
            template = template with { SplitsObjects = true };
            group = group with { Inputs = [.. Enumerable.Range(0, group.Count).Select(ObjectOf)] };
        }

        if (_chance.Chance(0.5)) template = template with { EarlyStopping = new("loss", false, 1, 2, null) };
        var least = _chance.Chance(0.5) ? 1 + _chance.Next(group.Count) : 0;
        return group with { Template = template, MinSucceeded = least };
    }
}
