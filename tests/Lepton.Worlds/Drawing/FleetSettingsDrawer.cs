using System.Text.Json.Nodes;
using Lepton.Specs;

namespace Lepton.Worlds.Drawing;

/// <summary>Adds changes of the fleet's settings to a world, and a join or a restore.</summary>
/// <param name="drawSections">Draws some sections of a region's file.</param>
internal sealed class FleetSettingsDrawer(DocumentDrawer draw, Func<string, string[], JsonObject> drawSections)
{
    private const string Apply = "ApplyFleetSettings", Diff = "DiffFleetSettings";

    private static readonly string[] s_sections = [.. FleetSections.Names.Except(["signIn", "queues", "buddies"])];

    public static IReadOnlyList<string> Calls { get; } = [Apply, Diff, "GetFleetSettings", "GetRegionSettings"];

    /// <summary>Every file has the fleet quotas, because the checkers know no limit that one lacks.</summary>
    public World Into(World world)
    {
        var regions = world.Regions.Keys.ToList();
        var queues = world.Regions[regions[0]]["queues"]!;
        var first = WithFleetQuotas(queues);
        foreach (var file in world.Regions.Values) file["queues"] = first.DeepClone();
        var commands = world.Commands.Where(one => one.With?["file"]?["queues"] is null).ToList();
        var (end, next) = ((int)world.Commands[^1].At, world.Commands.Count);
        foreach (var at in Enumerable.Range(0, 8).Select(_ => draw.Pick([.. Enumerable.Range(1, end)])).Order())
        {
            // Two operators may act at once.
            foreach (var region in draw.Chance(0.3) ? regions : [draw.Pick(regions)])
            {
                var call = draw.Chance(0.7) ? Apply : draw.Pick(Calls);
                var with = call is Apply or Diff ? new JsonObject { ["request"] = Request(queues, regions) }
                    : call == Calls[2] ? new() { ["version"] = "1" } : new() { ["region"] = draw.Pick(regions) };
                commands.Add(new() { Id = next++, At = at, In = region, Call = call, With = with });
            }
        }

        var (faults, joins) = (world.Faults || draw.Chance(0.5), regions.Count > 2 && draw.Chance(0.5));
        return world with
        {
            Faults = faults,
            Restores = faults && !joins && draw.Chance(0.7),
            LastJoinsAt = joins ? draw.Pick(end / 4, end / 2) : null,
            Commands = [.. commands.OrderBy(command => command.At)],
        };
    }

    private static JsonArray AllSections(List<string> regions) =>
    [
        .. from prefix in regions.Select(region => $"regions.{region}.").Prepend("")
           from name in FleetSections.Names
           select (JsonNode)(prefix + name),
    ];

    private JsonObject Request(JsonNode queues, List<string> regions)
    {
        if (draw.Chance(0.1)) return new() { ["adopt"] = true };
        if (draw.Chance(0.15))
        {
            return new() { ["rollBackTo"] = draw.Pick("1", "2", "3"), ["confirm"] = AllSections(regions) };
        }

        var (region, file) = (draw.Pick(regions), drawSections(regions[0], s_sections));
        file["queues"] = WithFleetQuotas(queues);
        file["regions"] = new JsonObject { [region] = drawSections(region, ["prices", "links", "planning"]) };
        var isMerge = draw.Chance(0.3);
        if (!isMerge) file.Remove("webhooks");
        var request = new JsonObject { ["file"] = file.ToJsonString(), ["merge"] = isMerge };
        if (draw.Chance(0.8)) request["confirm"] = AllSections(regions);
        if (draw.Chance(0.05)) request["region"] = region;
        return request;
    }

    private JsonNode WithFleetQuotas(JsonNode queues)
    {
        var copy = queues.DeepClone();
        foreach (var quota in copy.AsArray().SelectMany(queue => queue!["quotas"]?.AsArray() ?? []))
        {
            quota!.AsObject().Remove("nominal");
            quota["fleet"] = draw.Pick(1, 2, 3, 4, 6);
        }

        return copy;
    }
}
