using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Server;

/// <summary>Holds, closes and opens queues, by changing their setting <c>state</c> and nothing else.</summary>
internal sealed class QueueStateTopic(FleetSettingsTopic settings, SettingsTopic regions)
{
    private const string Open = "open";

    public async Task<QueueChange> Set(string name, QueueAction action, CancellationToken cancel)
    {
        var state = action switch { QueueAction.Hold => "held", QueueAction.Close => "closed", _ => Open };
        var known = await settings.Get(null, cancel);
        var asked = new Wish(name, state);
        var (results, version) = await InRecord(asked, known, cancel)
            ?? (await Task.WhenAll(known.Regions.Select(one => InRegion(asked, one.Region, cancel))), null);
        if (results.All(one => one is null))
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound, $"There is no queue or cohort '{name}'.", "Use `lepton queues` to see them.");
        }

        var found = results.OfType<RegionSettingsDetail>().ToList();
        ImmutableArray<MissingRegion> missing =
        [
            .. from region in found
               where region.State != RegionSettingsDetail.Current
               select new MissingRegion { Region = region.Region, Why = string.Join(' ', region.Reasons) },
        ];
        return new()
        {
            Queue = name,
            State = state,
            Changes =
            [
                .. from region in found
                   from change in region.Changes
                   select new SettingDetail { Field = region.Region, From = change.From ?? Open, To = state },
            ],
            Version = version,
            Missing = missing.IsEmpty ? null : missing,
        };
    }

    /// <summary>Returns null if the fleet's settings lack the queue, or would replace what a region has set.</summary>
    private async Task<(RegionSettingsDetail?[] Regions, long? Version)?> InRecord(
        Wish wish, FleetSettings known, CancellationToken cancel)
    {
        var sections = QueuesIn(known.File).Select(one => (one.Region, Queues: JsonNode.Parse(one.Json!)!.AsArray()));
        var (file, isStated) = (new JsonObject(), false);
        foreach (var (region, queues) in sections)
        {
            isStated |= wish.ApplyTo(queues) && region is null;
            var place = region is null ? file : (file["regions"] ??= new JsonObject())[region] = new JsonObject();
            place[FleetSections.Queues] = queues;
        }

        if (!isStated) return null;
        var request = new FleetSettingsRequest { File = file.ToJsonString(), Merge = true };
        var planned = (await settings.Diff(request, cancel)).Regions.SelectMany(region => region.Changes);
        if (planned.Any(change => change.Field != $"queues[{wish.Name}].state")) return null;
        var applied = await settings.Apply(request, known.Version!.Id, cancel);

        // A region that is behind in another section has this one.
        var reached = applied.Regions.Select(one =>
            one.Version == applied.Version ? one with { State = RegionSettingsDetail.Current } : one);
        return ([.. reached], applied.Version);
    }

    /// <summary>Returns null if the region has no such queue.</summary>
    private async Task<RegionSettingsDetail?> InRegion(Wish wish, string region, CancellationToken cancel)
    {
        var result = new RegionSettingsDetail { Region = region, State = RegionSettingsDetail.Current };
        try
        {
            var own = QueuesIn((await settings.GetRegion(region, cancel)).File).FirstOrDefault();
            var queues = JsonNode.Parse(own?.Json ?? "[]")!.AsArray();
            if (queues.Count == 0) queues.Add((JsonNode)new JsonObject { ["name"] = QueueSettings.DefaultName });
            var before = queues.ToJsonString();
            if (!wish.ApplyTo(queues)) return null;
            if (queues.ToJsonString() == before) return result;
            var file = new JsonObject { ["region"] = region, [FleetSections.Queues] = queues };
            var applied = await regions.ApplySettingsAsync(file.ToJsonString(), dryRun: false, cancel);
            return result with { Changes = applied.Changes };
        }
        catch (LeptonException failure)
        {
            return result with { State = RegionSettingsDetail.Unreachable, Reasons = [failure.Message] };
        }
    }

    private static IEnumerable<FleetSection> QueuesIn(string? file) => file is null
        ? []
        : FleetFile.Parse(file).Sections.Where(one => one is { Name: FleetSections.Queues, Json: ['[', ..] });

    private sealed record Wish(string Name, string State)
    {
        /// <summary>Returns false if the list has no such entry.</summary>
        public bool ApplyTo(JsonArray queues)
        {
            if (queues.FirstOrDefault(queue => $"{queue?["name"]}" == Name) is not JsonObject entry) return false;
            if (State != Open) entry["state"] = State;
            else if ($"{entry["state"]}" != Open) entry.Remove("state");
            return true;
        }
    }
}
