using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using static Lepton.Silo.Tests.SignIn.DescribedApi;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// A region answers as its OpenAPI document says. The fleet is not the shared one, as it gets a node.
/// </summary>
[IntegrationTier]
public sealed class DescriptionTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Spec = """
        {
          "apiVersion": "lepton.dev/v1", "kind": "Task", "name": "described", "run": {"command": ["true"]},
          "resources": {"gpus": 1}, "estimate": {"runtime": "1h"}, "outputs": ["n01"]
        }
        """;

    private static readonly byte[] s_output = "model"u8.ToArray();
    private static readonly string s_hash = Convert.ToHexStringLower(SHA256.HashData(s_output));

    /// <summary>These need a plan, broken GPU, checkpoint, certificate, buddy, session, store or worker.</summary>
    private static readonly string[] s_refusedHere =
    [
        "ApplyPlan", "GetPlan", "GetPlanInputs", "GetRepair", "Invite", "MoveTask", "MoveTaskById", "Rebalance",
        "RejectPlan", "RemoveNode", "RemoveRegion", "RepairNode", "RollBackPlan", "SignOut",
        "ReadCheckpointFile", "ReadCheckpointFileById", "ExecInTask", "ForwardTaskPort", "TakeOverRegion",
        "PinInputs", "SignInputs", "CopyInput", "ExchangeMapItems", "ReadEarlierMap", "ReadMapRange",
        "RemoveCluster", "SignUploadPart", "CompleteUpload", "AbortUpload", "ChangeCopy",
    ];

    private string Admin => fleet.OwnerKey(SignedInFleet.East);

    private string Machine => fleet.Services(SignedInFleet.East).GetRequiredService<IMachineKey>().Token!;

    [Fact]
    public async Task Every_operation_answers_as_it_is_described()
    {
        var api = await Of(fleet);
        var east = new RegionId(SignedInFleet.East);
        await using var node = new PlayedNode(fleet, new NodeId(east, "n01"));
        await Shows(api, "ListNodes", "\"Ready\"");
        (api.Variables["region"], api.Variables["name"], api.Variables["sha256"]) = (east.Value, "n01", s_hash);
        (api.Variables["index"], api.Variables["kind"], api.Variables["team"]) = ("0", "Job", "default");

        // One task runs, and a second one waits for its GPU.
        await api.Call("ValidateTask", Admin, body: new StringContent(Spec, null, "application/yaml"));
        await api.Call("SubmitTask", Admin, "?dryRun=true", JsonBody(Spec));
        var running = await Submit(api);
        await Shows(api, "GetTask", "\"Running\"");
        await UploadFiles(api);
        await api.Call("AskAboutHeldFiles", Machine, body: JsonBody("""{"node": "n01"}"""));
        var held = $"?job={running}&index=0&attempt=1&size=5&unproven=false&storeOnly=true";
        foreach (var id in (string[])["FindHeldFile", "ReadHeldFile"]) await api.Call(id, Machine, held);
        await ReadAll(api);
        await Submit(api);
        await ReadAll(api);
        await api.Call("UpdateJob", Admin, "?priority=7&timeLimit=2h");
        foreach (var id in (string[])["HoldJob", "GetJob", "ListJobs", "ReleaseJobHold"]) await api.Call(id, Admin);
        foreach (var id in (string[])["CancelTask", "CancelTaskById", "CancelJob"]) await api.Call(id, Admin);
        await Shows(api, "GetJob", "\"Cancelled\"");

        api.Variables["job"] = api.Variables["id"] = api.Variables["key"] = running;
        node.Complete(new ArtifactRef("n01", east, s_hash, s_output.Length), new MetricValue("loss", 0.5, 1));
        await Shows(api, "GetJob", "\"Succeeded\"");
        await ReadAll(api);
        await UseGang(api, new NodeId(east, "n02"));
        api.Variables["job"] = api.Variables["id"] = running;
        await ChangeAll(api);
        await UseService(api);
        await UseSchedule(api);
        await UseMap(api);
        await api.Call("ListAudit", Admin);
        foreach (var operation in api.Operations) await api.Call(operation.Id, token: null);

        var unseen = api.Operations.Select(operation => operation.Id).Except(api.Succeeded).Except(s_refusedHere);
        string[] faults = [.. api.Differences, .. unseen.Select(id => $"{id} has never succeeded.")];
        Assert.True(faults.Length == 0, string.Join('\n', faults));
    }

    [Fact]
    public async Task A_snapshot_of_the_watch_matches_its_schema()
    {
        var api = await Of(fleet);
        await using var watch = fleet.As(Admin).WatchAsync(new WatchFilter()).GetAsyncEnumerator();

        Assert.True(await watch.MoveNextAsync());
        Assert.Empty(api.FaultsAs("WatchSnapshot", Encoding.UTF8.GetString(watch.Current.Json.Span)));
    }

    [Theory]
    [InlineData("Spec", Spec, "\"gpus\"", "\"gpsu\"")]
    [InlineData("Spec", Spec, "\"Task\"", "\"Gang\"")]
    [InlineData("CancelAccepted", """{"id": "a", "kind": "Job", "force": true}""", "Job", "job")]
    [InlineData("LogLength", """{"length": 1}""", "1", "1, \"more\": 2")]
    public async Task The_schemas_refuse_a_wrong_field_or_value(string schema, string json, string right, string wrong)
    {
        var api = await Of(fleet);

        Assert.Empty(api.FaultsAs(schema, json));
        Assert.NotEmpty(api.FaultsAs(schema, json.Replace(right, wrong)));
    }

    private async Task<string> Submit(DescribedApi api)
    {
        var job = (string)JsonNode.Parse(await api.Call("SubmitTask", Admin, body: JsonBody(Spec)))!["job"]!;
        return api.Variables["job"] = api.Variables["id"] = api.Variables["key"] = job;
    }

    private async Task UploadFiles(DescribedApi api)
    {
        await api.Call("PutArtifact", Admin, body: Bytes("other content"u8.ToArray()));
        await api.Call("PutArtifact", Admin, body: Bytes(s_output));
        await api.Call("AddArtifact", Machine, body: Bytes("unnamed"u8.ToArray()));
        await api.Call("BeginUpload", Machine, body: JsonBody("""{"sizeBytes": 2000000, "name": "model"}"""));
        await api.Call("UploadRange", Machine, "?size=20000000", Bytes([]));
        await api.Call("FindTeamArtifacts", Machine, body: JsonBody($"[\"{s_hash}\"]"));
        await api.Call("FindClaims", Machine, body: Bytes(new byte[8]));
        await api.Call("TellDeleted", Machine, body: JsonBody("""{"files": [], "jobs": [], "at": "2027-01-01"}"""));
        await api.Call("AppendAttemptLog", Machine, "?offset=0", Bytes("hello\n"u8.ToArray()));
        await api.Call("AppendAttemptSeries", Machine, "?offset=0", Bytes("1000\t1\t0.5\tloss\n"u8.ToArray()));
        await api.Call("CompleteAttemptLog", Machine);
        await api.Call("CompleteAttemptSeries", Machine);

        static ByteArrayContent Bytes(byte[] bytes) =>
            new(bytes) { Headers = { ContentType = new("application/octet-stream") } };
    }

    private async Task ReadAll(DescribedApi api)
    {
        foreach (var operation in api.Operations.Where(one => one.Method.Method is "GET" or "HEAD"))
        {
            var isData = operation.Path.StartsWith("/data/", StringComparison.Ordinal);
            await api.Call(operation.Id, isData ? Machine : Admin);
        }

        await api.Call("CompareTasks", Admin, "?format=csv");
        await api.Call("GetCost", Admin, "?format=csv");
    }

    private async Task ChangeAll(DescribedApi api)
    {
        await api.Call("DeleteJobs", Admin, "?olderThan=0s&dryRun=true");
        await api.Call("SetSecret", Admin, body: JsonBody("""{"name": "n01", "value": "hush"}"""));
        await api.Call("ListSecrets", Admin);
        await api.Call("RemoveSecret", Admin);
        var key = await api.Call("CreateKey", Admin, body: JsonBody("""{"role": "viewer"}"""));
        api.Variables["key"] = (string)JsonNode.Parse(key)!["key"]!["id"]!;
        await api.Call("RevokeKey", Admin);
        await api.Call(
            "ApplySettings",
            Admin,
            "?dryRun=true",
            JsonBody("""{"region": "us-east", "queues": [{"name": "default"}]}"""));
        foreach (var id in (string[])["DiffFleetSettings", "ApplyFleetSettings"])
        {
            await api.Call(id, Admin, body: JsonBody("""{"file": "{}", "merge": true}"""));
        }

        api.Variables["name"] = "default";
        foreach (var id in (string[])["CloseQueue", "HoldQueue", "ListQueues", "OpenQueue"]) await api.Call(id, Admin);
        api.Variables["name"] = "n01";
        foreach (var id in (string[])["EvacuateRegion", "ResumeRegion"]) await api.Call(id, Admin, "?dryRun=true");
        string[] plain =
            ["CordonNode", "DrainNode", "ResumeNode", "KeepJob", "ReleaseJob", "RetryJob", .. s_refusedHere];
        foreach (var id in plain) await api.Call(id, Admin);
    }

    private async Task UseGang(DescribedApi api, NodeId second)
    {
        const string gang = """
            {"apiVersion": "lepton.dev/v1", "kind": "Gang", "name": "gang", "gang": 1, "run": {"command": ["true"]}}
            """;
        const string report = """{"firstNode": "n02", "changes": {"removed": [], "renamed": ["tmp"], "final": []}}""";
        await api.Call("CordonNode", Admin);
        await using var node = new PlayedNode(fleet, second);
        var accepted = JsonNode.Parse(await api.Call("SubmitTask", Admin, body: JsonBody(gang)))!;
        api.Variables["job"] = api.Variables["id"] = (string)accepted["job"]!;
        await Shows(api, "GetTask", "\"Running\"");
        await api.Call("ReportGangFolder", Machine, body: JsonBody(report));
    }

    private async Task UseMap(DescribedApi api)
    {
        const string map = """
            {"apiVersion": "lepton.dev/v1", "kind": "Job", "name": "map", "startAfter": "2099-01-01T00:00:00Z",
             "tasks": [{"name": "each", "map": {"count": 1}, "run": {"command": ["true"]}}]}
            """;
        api.Variables["id"] = (string)JsonNode.Parse(await api.Call("SubmitTask", Admin, body: JsonBody(map)))!["job"]!;
        foreach (var id in (string[])["ReadMap", "GetJob", "CancelJob"]) await api.Call(id, Admin);
    }

    private async Task UseSchedule(DescribedApi api)
    {
        const string schedule = """
            {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "n01", "schedule": "@yearly",
             "run": {"command": ["true"]}}
            """;
        await api.Call("ApplySchedule", Admin, body: JsonBody(schedule));
        string[] calls =
            ["RunSchedule", "PauseSchedule", "ResumeSchedule", "ListSchedules", "GetSchedule", "RemoveSchedule"];
        foreach (var call in calls) await api.Call(call, Admin);
    }

    private async Task UseService(DescribedApi api)
    {
        const string service = """
            {"apiVersion": "lepton.dev/v1", "kind": "Service", "name": "n01", "run": {"command": ["true"]}}
            """;
        await api.Call("ApplyService", Admin, body: JsonBody(service));
        await api.Call("ScaleService", Admin, body: JsonBody("""{"max": 2}"""));
        string[] plain =
        [
            "RestartService", "PromoteService", "RollBackService", "StopService", "StartService", "ListServices",
            "GetService", "RemoveService",
        ];
        foreach (var id in plain) await api.Call(id, Admin);
    }

    private Task Shows(DescribedApi api, string id, string text) => SignedInFleet.Eventually(
        $"{id} to show {text}", async () => (await api.Call(id, Admin)).Contains(text, StringComparison.Ordinal));
}
