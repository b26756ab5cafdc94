using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Lepton.Model;
using Lepton.Simulation.Sharing;
using Lepton.Specs;

namespace Lepton.Benchmarks.Sharing;

/// <summary>One line of a file of scenarios: nodes, queues, jobs, and the expected outcome.</summary>
internal sealed class Scenario(JsonNode line)
{
    public string Id => (string)line["id"]!;

    public string Verdict => (string)line["verdict"]!;

    public JsonNode? this[string field] => line[field];

    public JsonNode[] Jobs { get; } = [.. line["jobs"]!.AsArray().Select(job => job!)];

    public ImmutableArray<(NodeId Id, NodeSpec Spec)> Nodes { get; } =
        [.. line["nodes"]!.AsArray().Select(node => NodeOf(node!))];

    /// <summary>A scenario that needed a missing feature runs with the options that now provide it.</summary>
    private bool UsesOptions => Verdict == "missing";

    public static double Number(JsonNode? node, double otherwise = 0) => node is null ? otherwise : (double)node;

    public static RegionId RegionOf(JsonNode node) => new((string?)node["region"] ?? "us-east");

    public RegionSettings[] Regions()
    {
        ImmutableArray<RegionId> fleet = [.. Nodes.Select(node => node.Id.Region).Distinct()];
        RebalancingSettings moves = line["moves"] is null ? new() : new()
        {
            Within = RebalancingMode.Automatic, MinimumRun = TimeSpan.FromSeconds(10), Every = TimeSpan.FromSeconds(30),
        };
        return
        [
            .. fleet.Select(region => new RegionSettings
            {
                Region = region,
                Fleet = fleet,
                Queues = Queues(),
                MinimumRun = TimeSpan.FromSeconds(Number(line["minimumRun"], 60)),
                Rebalancing = moves,

                // A replay keeps the ledger of one region only.
                UsageHalfLife = fleet.Length > 1 ? TimeSpan.Zero : TimeSpan.FromDays(7),
            }),
        ];
    }

    /// <summary>Reads a job through the product's reader of specs.</summary>
    public static JobSpec SpecOf(JsonNode job)
    {
        var (count, gpus) = ((int)Number(job["count"], 1), Number(job["gpus"]));
        var resources = new JsonObject();
        if (gpus > 0)
        {
            var size = Math.Max(1, (int)gpus);
            JsonNode Ask(JsonNode? model) => $"{(string?)model ?? "GPU"}:{size}";
            resources["accelerators"] = job["model"] is JsonArray models
                ? new JsonObject { ["ordered"] = new JsonArray([.. models.Select(Ask)]) }
                : Ask(job["model"]);
            if (gpus < 1) resources["fraction"] = gpus;
        }

        var isGang = (bool?)job["gang"] == true;
        var isArray = !isGang && (count > 1 || job["min"] is not null);
        var text = new JsonObject
        {
            ["apiVersion"] = "lepton.dev/v1",
            ["kind"] = isGang ? "Gang" : isArray ? "TaskArray" : "Task",
            ["name"] = (string)job["name"]!,
            ["queue"] = (string)job["queue"]!,
            ["priority"] = (int)Number(job["priority"], 50),
            ["run"] = new JsonObject { ["command"] = new JsonArray("true") },
            ["resources"] = resources,
            ["preemption"] = new JsonObject
            {
                ["preemptible"] = (bool?)job["preemptible"] ?? true,
                ["graceSeconds"] = (int)Number(job["grace"], 5),
            },
        };
        if (isGang) text["gang"] = new JsonObject { ["size"] = count };
        if (isArray) text["array"] = new JsonObject { ["count"] = count };
        if (job["min"] is { } min) text["elastic"] = new JsonObject { ["min"] = (int)min, ["max"] = count };
        foreach (var (field, value) in job["spec"]?.AsObject() ?? []) text[field] = value?.DeepClone();
        var read = SpecReader.Read(text.ToJsonString(), SpecFormat.Json, SpecContext.None);
        var spec = read.Spec
            ?? throw new InvalidDataException($"{text.ToJsonString()}: {string.Join("; ", read.Errors)}");

        // A spec cannot ask for no cpus or no memory, which these scenarios do.
        var (group, capacity) = (spec.Groups[0], CapacityOf(job, 1, 0.5));
        var template = group.Template with { Demand = group.Template.Demand with { Capacity = capacity } };
        return spec with { Groups = [group with { Template = template }], User = spec.Name };
    }

    private static Capacity CapacityOf(JsonNode node, double cpus, double memory) => new(
        (long)Math.Round(Number(node["cpus"], cpus) * 1000), (long)(Number(node["memoryGiB"], memory) * (1L << 30)));

    private static (NodeId, NodeSpec) NodeOf(JsonNode node)
    {
        var name = (string)node["name"]!;
        var labels = (node["labels"]?.AsObject() ?? [])
            .ToImmutableSortedDictionary(label => label.Key, label => (string)label.Value!, StringComparer.Ordinal);
        var spec = SharingWorld.Node(name, (int)Number(node["gpus"]), (string?)node["model"] ?? "H100");
        return (new NodeId(RegionOf(node), name),
            spec with { Capacity = CapacityOf(node, 128, 1024), Labels = labels });
    }

    /// <summary>
    /// With the options, all queues are in one cohort with fair-share preemption. Where shares of users were missing,
    /// users take turns; each job has a user of its own.
    /// </summary>
    private ImmutableArray<QueueSettings> Queues()
    {
        var queues = line["queues"]!.AsArray().Select(queue => new QueueSettings
        {
            Name = (string)queue!["name"]!,
            Parent = (string?)queue["parent"],
            Weight = (int)Number(queue["weight"], 1),
            Reclaim = Enum.Parse<ReclaimPolicy>((string?)queue["reclaim"] ?? "any", ignoreCase: true),
            PreemptsLowerPriority = (string?)queue["preempt"] != "never",
            Order = Enum.Parse<QueueOrder>((string?)queue["order"] ?? "fifo", ignoreCase: true),
            Quotas = [.. (queue["quotas"]?.AsArray() ?? []).Select(quota => QuotaOf(quota!))],
        }).ToList();
        if (!UsesOptions) return [.. queues];
        if ((string?)line["kind"] == "user-share")
        {
            return [.. queues.Select(q => q with { Order = QueueOrder.UserTurns })];
        }

        if (queues.Count(queue => queue.Parent is null) > 1)
        {
            queues = [new() { Name = "cohort" },
                .. queues.Select(queue => queue with { Parent = queue.Parent ?? "cohort" })];
        }

        var cohorts = queues.Select(queue => queue.Parent).ToHashSet();
        return [.. queues.Select(queue => queue with { FairSharePreemption = cohorts.Contains(queue.Name) })];
    }

    private static QuotaSettings QuotaOf(JsonNode quota)
    {
        var kind = (string)quota["kind"]!;
        return new(kind, Amount("nominal") ?? 0, Amount("borrowLimit"), Amount("lendLimit"));

        long? Amount(string field) =>
            quota[field] is { } value ? (long)Math.Round((double)value * (kind == "memory" ? 1L << 30 : 1000)) : null;
    }
}
