using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Specs;
using Lepton.Worlds.Playing;

namespace Lepton.Worlds.Drawing;

/// <summary>Draws the world of a seed.</summary>
internal sealed partial class WorldDrawer
{
    private const int CommandCount = 70;
    private const string Submit = "Submit", Service = "ApplyService", Schedule = "ApplySchedule";

    private static readonly string[] s_teams = ["nlp", "vision", "default"], s_users = ["ann", "bo", "cy"];

    private readonly int _seed;
    private readonly DocumentDrawer _draw;
    private readonly string[] _regions;
    private readonly List<WorldNode> _nodes = [];
    private readonly List<WorldCommand> _commands = [];
    private string _team = "";

    private WorldDrawer(int seed)
    {
        (_seed, _draw) = (seed, new(seed) { Fill = text => Placeholder().Replace(text, Fill) });
        _regions = [.. RegionFiles.Names.Take(_draw.Pick(2, 3, 3))];
    }

    public static World Draw(int seed) => new WorldDrawer(seed).Draw();

    [GeneratedRegex("@[a-z]+")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^\S*: ([\w\[\].-]+)", RegexOptions.Multiline)]
    private static partial Regex PathOfError();

    private World Draw()
    {
        foreach (var region in _regions) DrawNodes(region);
        string[] common = _draw.Chance(0.7) ? ["times", "queues", "budgets", "stores"] : ["times"];
        var shared = DrawFile([], _regions[0], common, "shared file");
        var own = Surface.RegionFile["properties"]!.AsObject().Select(section => section.Key).Except(common).ToList();
        var files = _regions.Select(name => KeyValuePair.Create(name, DrawFile(shared, name, own, name))).ToList();
        var calls = Surface.Calls.Keys.Except(FleetSettingsDrawer.Calls).Where(_draw.Has).Append("CancelJob").ToList();
        for (var (i, at) = (0, 6.0); i < CommandCount; i++, at += _draw.Pick(0, 0.1, 0.5, 1, 2))
        {
            _draw.Document = $"command {i}";
            Add(i < 6 || _draw.Chance(0.45) ? _draw.Pick(Submit, Submit, Submit, Submit, Submit, Submit, Service)
                : _draw.PickName(calls), Math.Round(at, 1));
            _draw.Document = "";
        }

        var world = new World
        {
            Seed = _seed,
            Faults = _draw.Chance(0.3),
            TaskSeconds = _draw.Chance(0.4) ? 15 : null,
            Regions = new(files),
            Nodes = _nodes,
            Commands = _commands,
        };
        var drawn = 0;
        var settings = new FleetSettingsDrawer(
            _draw, (region, sections) => DrawFile([], region, sections, $"fleet's file {drawn++}"));
        return _seed % 5 == 0 ? settings.Into(world) : _seed % 10 == 7 ? new SpotDrawer(_draw).Into(world) : world;
    }

    /// <summary>The first nodes of two regions have different GPU models.</summary>
    private void DrawNodes(string region)
    {
        foreach (var number in Enumerable.Range(1, _draw.Pick(2, 2, 3, 4)))
        {
            var node = _draw.Draw(Surface.Nodes, Surface.Node).Deserialize<WorldNode>(World.Json)!;
            var model = number > 1 ? null : region == _regions[0] ? "H100" : region == _regions[1] ? "A100" : null;
            var gpus = model is null ? node.Gpus : $"{model}:{_draw.Pick(2, 4, 8)}";
            _nodes.Add(node with { Region = region, Name = $"n{number}", Gpus = gpus });
        }
    }

    private JsonObject DrawFile(JsonObject given, string region, IReadOnlyList<string> sections, string document)
    {
        (var outer, _draw.Document) = (_draw.Document, document);
        while (true)
        {
            var draft = given.DeepClone().AsObject();
            foreach (var name in sections.Where(name => _draw.Has($"{Surface.Region}.{name}")))
            {
                draft[name] = _draw.Draw(Surface.RegionFile["properties"]![name]!, $"{Surface.Region}.{name}");
            }

            var file = DocumentDrawer.Repair(draft, node => ErrorsOf(node.AsObject(), region))?.AsObject();
            if (file is not null && (!sections.Contains("queues") || CanRunWork(file["queues"] as JsonArray)))
            {
                _draw.Document = outer;
                return file;
            }
        }
    }

    /// <summary>Nothing runs if all queues are in cohorts, and all their quotas of CPUs are 0.</summary>
    private static bool CanRunWork(JsonArray? queues)
    {
        if (queues is not { Count: > 2 }) return false;
        var cpus = queues.SelectMany(queue => queue!["quotas"]?.AsArray() ?? [])
            .Where(quota => $"{quota!["kind"]}" == "cpu").Select(quota => $"{quota!["nominal"] ?? quota["fleet"]}");
        return cpus.Distinct().ToList() is not ["0"]
            || queues.Any(queue => queue!["parent"] is null && $"{queue["name"]}" is not ("lab" or "org"));
    }

    private IEnumerable<string> ErrorsOf(JsonObject file, string region)
    {
        try
        {
            RegionFiles.Parse(file, region, _regions);
            return [];
        }
        catch (InvalidDataException wrong)
        {
            return PathOfError().Matches(wrong.Message).Select(match => match.Groups[1].Value).DefaultIfEmpty("");
        }
    }

    private void Add(string call, double at)
    {
        _team = _draw.Pick(s_teams);
        var with = _draw.Draw(Surface.Calls[call], call).AsObject();
        if (with.ContainsKey("specJson"))
        {
            var spec = with["specJson"] = DrawSpec(call);
            call = call == Schedule && spec["schedule"] is null ? Submit : call;
        }

        var command = new WorldCommand
        {
            Id = _commands.Count, At = at, In = _draw.Pick(_regions), Team = _team, User = _draw.Pick(s_users),
            Call = call, With = with,
        };
        if (call != "ApplySettings")
        {
            _commands.Add(command);
            return;
        }

        var live = LiveSections.Names.ToList();
        var file = DrawFile([], command.In, [_draw.PickName(live), _draw.PickName(live)], _draw.Document);
        foreach (var region in _draw.Chance(0.6) ? _regions : [command.In])
        {
            (with, file["region"]) = (with.DeepClone().AsObject(), region);
            with["file"] = file.DeepClone();
            _commands.Add(command with { Id = _commands.Count, With = with });
        }
    }

    private JsonNode DrawSpec(string call)
    {
        var context = new SpecContext
        {
            KnownRegions = [.. _regions.Select(name => new RegionId(name))],
            ResidencyLabels = RegionFiles.ResidencyLabels(_regions),
        };
        while (true)
        {
            var kind = call == Service ? "Service" : _draw.Pick("Task", "TaskArray", "Gang", "Gang", "Job", "Job");
            var schema = Surface.Specs[kind];
            var draft = _draw.Draw(schema, Surface.Spec).AsObject();
            if (call == Schedule) draft["schedule"] = _draw.Draw(schema["properties"]!["schedule"]!, "spec.schedule");
            else draft.Remove("schedule");
            ChainMaps(draft);
            var repaired = DocumentDrawer.Repair(draft, spec =>
            {
                var text = CommandRunner.WithJobIds(spec.ToJsonString(), _ => null);
                return SpecReader.Read(text, SpecFormat.Detect, context).Errors.Select(error => error.Path);
            });
            if (repaired is not null) return repaired;
        }
    }

    /// <summary>A map over the results of another needs three fields to agree, which chance seldom gives.</summary>
    private static void ChainMaps(JsonObject spec)
    {
        if (spec["tasks"] is not JsonArray { Count: > 1 } steps || steps[0]!["map"] is null) return;
        if (steps[1]!["map"]?["results"] is null) return;
        (steps[1]!["map"], steps[1]!["dependsOn"]) = (new JsonObject { ["results"] = "x" }, new JsonArray("x"));
    }

    /// <summary>A command about earlier work is sent by the team of that work.</summary>
    private string Fill(Match placeholder)
    {
        switch (placeholder.Value)
        {
            case "@region":
                return _draw.Pick(_regions);
            case "@node":
                var node = _draw.Pick(_nodes);
                return $"{node.Region}/{node.Name}";
            case "@job":
                return $"${Earlier(Submit, "RetryJob")?.Id ?? 0}";
            case "@service" or "@schedule":
                var made = Earlier(placeholder.Value == "@service" ? Service : Schedule);
                return (string?)made?.With!["specJson"]!["name"] ?? "none";
            case "@team":
                return _team;
            default:
                throw new InvalidDataException($"There is no placeholder {placeholder.Value}.");
        }
    }

    private WorldCommand? Earlier(params string[] calls)
    {
        if (_commands.FindAll(command => calls.Contains(command.Call)) is not [_, ..] all) return null;
        var earlier = _draw.Pick(all);
        _team = earlier.Team!;
        return earlier;
    }
}
