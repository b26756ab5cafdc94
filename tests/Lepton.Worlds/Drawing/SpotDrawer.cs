using System.Text.Json.Nodes;

namespace Lepton.Worlds.Drawing;

/// <summary>Adds pools and jobs that chase spot machines. Chance seldom brings all their fields together.</summary>
internal sealed class SpotDrawer(DocumentDrawer draw)
{
    private const int Jobs = 6;

    public World Into(World world)
    {
        var regions = world.Regions.Keys.ToArray();
        foreach (var (index, file) in world.Regions.Values.Index())
        {
            if (index > 0 || draw.Chance(0.5)) file["pools"] = new JsonArray(Pool());
        }

        var first = world.Commands.Max(command => command.Id) + 1;
        var submits = Enumerable.Range(first, Jobs).Select(id => new WorldCommand
        {
            Id = id, At = draw.Pick(6.0, 8, 15, 30), In = draw.Pick(regions), Team = "default", User = "ann",
            Call = "Submit", With = new() { ["specJson"] = Spec() },
        });
        return world with { Commands = [.. world.Commands.Concat(submits).OrderBy(command => command.At)] };
    }

    private JsonNode Pool() => JsonNode.Parse($$"""
        {
          "name": "spot", "provider": {"command": "rent"}, "max": {{draw.Pick(2, 4, 8)}},
          "idleFor": "{{draw.Pick(2, 10)}}s", "joinWithin": "20s", "listEvery": "4s", "avoidFor": "5s",
          "types": [{
            "name": "one", "cpus": 8, "memory": "16GiB", "devices": "L40S:1", "zones": ["a", "b"],
            "usdPerHour": {{draw.Pick(9, 12)}}, "spotUsdPerHour": {{draw.Pick(1, 2, 4, 11)}}
          }]
        }
        """)!;

    private JsonObject Spec()
    {
        var spec = JsonNode.Parse($$"""
            {
              "apiVersion": "lepton.dev/v1", "kind": "{{draw.Pick("Task", "Task", "TaskArray", "Gang")}}",
              "name": "chase", "run": {"command": ["work"]}, "resources": {"accelerators": "L40S:1"},
              "spot": "allow", "checkpoint": {"every": "1s"}, "estimate": {"runtime": "5h"},
              "deadline": "2026-01-01T{{draw.Pick("05:06", "05:20", "05:50", "06:10", "12:00")}}:00Z"
            }
            """)!.AsObject();
        if ($"{spec["kind"]}" == "Gang") spec["gang"] = 2;
        if ($"{spec["kind"]}" == "TaskArray") spec["array"] = new JsonObject { ["count"] = 3 };
        var residency = new JsonArray(draw.Pick("us", "eu"));
        if (draw.Chance(0.4)) spec["placement"] = new JsonObject { ["residency"] = residency };
        return spec;
    }
}
