using System.Text.Json;
using Lepton.Api.Errors;
using Lepton.Api.Guarding;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Specs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Lepton.Api.Endpoints;

/// <summary>Regions, nodes, version, schemas.</summary>
internal static class FleetEndpoints
{
    private const string HoldLasts =
        "Answers once the request is durable. It outlives the node's agent and restarts, until the node is resumed.";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/regions", async (ILepton l, CancellationToken c) =>
                Results.Json(await l.ListRegionsAsync(c), LeptonJson.Default.PageRegionDetail))
            .WithName("ListRegions").WithTags("fleet")
            .WithSummary("All regions, with the last reported state of unreachable ones").Takes()
            .Produces<Page<RegionDetail>>().Fails();
        api.MapGet("/regions/{region}", async (string region, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetRegionAsync(region, c), LeptonJson.Default.RegionDetail))
            .WithName("GetRegion").WithTags("fleet").WithSummary("One region").Takes()
            .Produces<RegionDetail>().Fails(404);
        api.MapGet("/nodes", Nodes)
            .WithName("ListNodes").WithTags("fleet").WithSummary("Nodes in order of their ids, paged")
            .Takes("region", "filter", "sort", "limit", "cursor")
            .Produces<Page<NodeDetail>>().Fails(404);
        api.MapGet("/devices", Devices)
            .WithName("ListDevices").WithTags("fleet").WithSummary("Devices, what they do and who holds them, paged")
            .Takes("region", "filter", "sort", "limit", "cursor")
            .Produces<Page<DeviceItem>>().Fails(404);
        api.MapGet("/queues", async (ILepton l, CancellationToken c, string? region = null) =>
                Results.Json(await l.ListQueuesAsync(region, c), LeptonJson.Default.PageQueueDetail))
            .WithName("ListQueues").WithTags("fleet").WithSummary(
                "Queues: what waits in them, what they hold, and of which quota")
            .Takes("region")
            .Produces<Page<QueueDetail>>().Fails(404);
        api.MapGet("/pools", async (ILepton l, CancellationToken c, string? region = null) =>
                Results.Json(await l.ListPoolsAsync(region, c), LeptonJson.Default.PagePoolDetail))
            .WithName("ListPools").WithTags("fleet").WithSummary("Node pools, their machines, and what those cost")
            .Takes("region")
            .Produces<Page<PoolDetail>>().Fails(404);
        MapHold(api, "cordon", NodeAction.Cordon, "Place nothing new on a node; running tasks continue");
        api.MapPost("/nodes/{region}/{name}:drain", Drain)
            .WithName("DrainNode").WithTags("fleet")
            .WithSummary("Place nothing new on a node; running tasks are preempted and resume elsewhere")
            .WithDescription(
                $"{HoldLasts} With a deadline, such as 2h, tasks that are not preemptible may finish until then. "
                + "With at, a time with its zone, the drain begins then. Until then the node takes only tasks that "
                + "end in time or keep checkpoints, and resuming it cancels the drain.")
            .Takes("reason", "deadline", "at")
            .Produces<NodeHeld>().Fails(404, 409, 415);
        MapHold(api, "resume", NodeAction.Resume, "Let a node take work again");
        api.MapPost("/nodes/{region}/{name}:repair", async (string region, string name, ILepton l, CancellationToken c) =>
                Results.Json(await l.RepairNodeAsync($"{region}/{name}", c), LeptonJson.Default.NodeRepairRun))
            .WithName("RepairNode").WithTags("fleet").WithSummary("Reset the GPUs of a node that wait for it, or restart its machine")
            .WithDescription(
                "Its agent runs the command in that machine's own file. The API cannot change the command.")
            .Takes()
            .Produces<NodeRepairRun>().Fails(404, 409, 415);
        api.MapGet("/nodes/{region}/{name}/repair", async (string region, string name, ILepton l, CancellationToken c) =>
                Results.Json(await l.GetRepairAsync($"{region}/{name}", c), LeptonJson.Default.NodeRepairRun))
            .WithName("GetRepair").WithTags("fleet").WithSummary("The newest repair of a node, and how its command ended").Takes()
            .Produces<NodeRepairRun>().Fails(404);
        api.MapDelete(
                "/nodes/{region}/{name}",
                async (string region, string name, ILepton l, CancellationToken c, bool force = false) => Results.Json(
                    await (force
                        ? l.ForceRemoveNodeAsync($"{region}/{name}", c)
                        : l.RemoveNodeAsync($"{region}/{name}", c)),
                    LeptonJson.Default.NodeRemoved))
            .WithName("RemoveNode").WithTags("fleet").WithSummary("Remove a node and revoke its certificate")
            .WithDescription(
                "Its agent is cut off at once. What it runs ends with its lease and continues elsewhere. "
                + "It is refused while working files exist only there; force=true gives them up.")
            .Takes("force")
            .Produces<NodeRemoved>().Fails(404, 409, 415);
        api.MapDelete("/regions/{region}", async (string region, ILepton l, CancellationToken c, bool force = false) =>
                Results.Json(
                    await (force ? l.ForceRemoveRegionAsync(region, c) : l.RemoveRegionAsync(region, c)),
                    LeptonJson.Default.RegionRemoved))
            .WithName("RemoveRegion").WithTags("fleet").WithSummary("Revoke the certificates of a region")
            .WithDescription(
                "A region that holds the organisation's authority does it. The others stop talking to the region "
                + "within seconds. It is refused while jobs or files exist only there; force=true gives them up.")
            .Takes("force")
            .Produces<RegionRemoved>().Fails(404, 409, 415);
        api.MapDelete("/clusters/{name}", async (string name, ILepton l, CancellationToken c) =>
                Results.Json(await l.RemoveClusterAsync(name, c), LeptonJson.Default.ClusterRemoved))
            .WithName("RemoveCluster").WithTags("fleet")
            .WithSummary("Revoke the certificates of a Kubernetes cluster's bridge and nodes")
            .WithDescription("The region that it has joined does it. What runs there continues elsewhere.").Takes()
            .Produces<ClusterRemoved>().Fails(404, 409, 415);
        api.MapPost("/invitations", async (ILepton l, CancellationToken c, string kind = "node", string? region = null, string? name = null, int? seconds = null) =>
                Results.Json(
                    await l.InviteAsync(new InvitationRequest(kind, region, name, seconds is { } s ? TimeSpan.FromSeconds(s) : null), c),
                    LeptonJson.Default.InvitationDetail))
            .WithName("Invite").WithTags("fleet").WithSummary("Let one machine join, once")
            .WithDescription("The answer holds a secret that is shown this once. With a name it takes the place of the machine that had it before.")
            .Takes("kind", "region", "name", "seconds")
            .Produces<InvitationDetail>().Fails(404, 409, 415);
        api.MapPost("/regions:apply", async (HttpContext http, ILepton l, CancellationToken c, bool dryRun = false) =>
            {
                var change = await l.ApplySettingsAsync(await BodyReader.ReadSpec(http.Request, c), dryRun, c);
                if (!dryRun) AuditTrail.IsAbout(http, $"{change.Region}: {string.Join(", ", change.Changes.Select(s => s.Field))}");
                AuditTrail.HasChanged(http, change.Changes);
                return Results.Json(change, LeptonJson.Default.SettingsChange);
            })
            .WithName("ApplySettings").WithTags("fleet").WithSummary("Change queues, prices, planning and rebalancing of a region that runs")
            .WithDescription(
                "The body is a region file, or only the region's name and the sections that change. What else differs is refused. "
                + "With dryRun=true nothing is changed.")
            .Accepts<JsonElement>("application/json", BodyReader.Yaml).Takes("dryRun")
            .Produces<SettingsChange>().Fails(404, 409, 413, 415, 422);
        api.MapGet("/grains/{kind}/{**key}", Grain)
            .WithName("GetGrain").WithTags("fleet").WithSummary("The state of a grain, stored and in memory")
            .WithDescription(
                "Reading wakes no grain. The fields of a state may change with any version. With inspect=true, the key "
                + "may be a name, and the answer has facts, a graph, and tables of at most limit rows. offset skips "
                + "rows of the named table. The grain's messages are recorded for the next minute.")
            .Takes("region", "inspect", "table", "offset", "limit")
            .Produces<GrainDetail>().Fails(404);
        api.MapGet("/version", async (ILepton l, CancellationToken c) =>
                Results.Json(await l.GetVersionAsync(c), LeptonJson.Default.ServerVersion))
            .WithName("GetVersion").WithTags("server").WithSummary("Version and region of the server that answers").Takes()
            .Produces<ServerVersion>().Fails();
        api.MapGet("/schema/{kind}", async (string kind, ILepton l, CancellationToken c) =>
                Results.Text(await l.GetSchemaAsync(kind, c), "application/schema+json"))
            .WithName("GetSchema").WithTags("server").WithSummary("JSON Schema of a spec kind").Takes()
            .Produces<JsonElement>(StatusCodes.Status200OK, "application/schema+json").Fails(404);
    }

    private static async Task<IResult> Nodes(
        ILepton lepton, [AsParameters] SortedListParameters list, CancellationToken cancel)
    {
        var wanted = new NodeFilter
        {
            Region = list.Region, Filter = list.Filter, Sort = list.Sort, Limit = list.Length(), Cursor = list.Cursor,
        };
        return Results.Json(await lepton.ListNodesAsync(wanted, cancel), LeptonJson.Default.PageNodeDetail);
    }

    private static async Task<IResult> Devices(
        ILepton lepton, [AsParameters] SortedListParameters list, CancellationToken cancel)
    {
        var wanted = new DeviceFilter
        {
            Region = list.Region, Filter = list.Filter, Sort = list.Sort, Limit = list.Length(), Cursor = list.Cursor,
        };
        return Results.Json(await lepton.ListDevicesAsync(wanted, cancel), LeptonJson.Default.PageDeviceItem);
    }

    private static async Task<IResult> Drain(
        string region, string name, ILepton lepton, CancellationToken cancel, string? reason = null,
        string? deadline = null, string? at = null)
    {
        var id = $"{region}/{name}";
        var held = at is not null ? lepton.ScheduleDrainAsync(id, Start(at), Deadline(deadline), reason, cancel)
            : Deadline(deadline) is { } time ? lepton.DrainNodeAsync(id, time, reason, cancel)
            : lepton.HoldNodeAsync(id, NodeAction.Drain, reason, cancel);
        return Results.Json(await held, LeptonJson.Default.NodeHeld);
    }

    private static DateTimeOffset Start(string text) => SettingsText.TryParseTimestamp(text, out var at)
        ? at
        : throw LeptonException.Of(
            ProblemCodes.BadParameter,
            $"at '{text}' is not a time with a zone.",
            "Write it as 2027-03-01T08:00:00Z. In an address, a + is written %2B.");

    /// <summary>Reads the deadline of a drain.</summary>
    public static TimeSpan? Deadline(string? text) => text is null ? null
        : SettingsText.TryParse(text, out TimeSpan time) ? time
        : throw LeptonException.Of(
            ProblemCodes.BadParameter, $"deadline '{text}' is not a time.", "Write it as 90s, 30m or 2h.");

    private static void MapHold(IEndpointRouteBuilder api, string word, NodeAction action, string summary) =>
        api.MapPost($"/nodes/{{region}}/{{name}}:{word}", async (string region, string name, ILepton l, CancellationToken c, string? reason = null) =>
                Results.Json(await l.HoldNodeAsync($"{region}/{name}", action, reason, c), LeptonJson.Default.NodeHeld))
            .WithName($"{action}Node").WithTags("fleet").WithSummary(summary)
            .WithDescription(HoldLasts)
            .Takes("reason")
            .Produces<NodeHeld>().Fails(404, 409, 415);

    private static async Task<IResult> Grain(
        string kind,
        string key,
        ILepton lepton,
        CancellationToken cancel,
        string? region = null,
        bool inspect = false,
        string? table = null,
        int offset = 0,
        int? limit = null)
    {
        var query = new GrainQuery { Region = region, Table = table, Offset = offset };
        if (limit is { } rows) query = query with { Limit = rows };
        var grain = inspect
            ? await lepton.InspectGrainAsync(kind, Answers.Id(key), query, cancel)
            : await lepton.GetGrainAsync(kind, Answers.Id(key), region, cancel);
        return Results.Json(grain, LeptonJson.Default.GrainDetail);
    }
}
