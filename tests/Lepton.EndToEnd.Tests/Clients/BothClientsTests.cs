using System.Text.Json;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using static Lepton.EndToEnd.Tests.Clients.EveryCall;

namespace Lepton.EndToEnd.Tests.Clients;

/// <summary>Both .NET clients give the same answer to every call, whoever's key they have.</summary>
public sealed class BothClientsTests
{
    /// <summary>What this small fleet has no subject for. These refusals are compared too.</summary>
    private const string RefusedToAdmin = """
        GetPlan GetPlanInputs MoveTask SignOut ChangeCopy DecidePlan RepairNode GetRepair Invite RemoveNode
        ForceRemoveNode RemoveCluster RemoveRegion ForceRemoveRegion TakeOverRegion
        """;

    private const string RefusedToSubmitter = """
        GetGrain InspectGrain ListPlans ListAudit GetFleetSettings GetRegionSettings DiffFleetSettings ApplySettings
        EvacuateRegion ResumeRegion CreateKey ListKeys RevokeKey SetQueueState ApplyFleetSettings Rebalance HoldNode
        ScheduleDrain DrainNode
        """;

    [Fact]
    public void Every_method_has_a_call() => Assert.Equal(
        typeof(ILepton).GetInterfaces().SelectMany(part => part.GetMethods()).Select(method => method.Name).Order(),
        All.Select(call => call.Method).Order());

    [Fact, IntegrationTier]
    public async Task Answer_alike_to_a_submitter_and_to_an_admin()
    {
        await using var fleet = new SiloFleet(Region);
        await File.AppendAllTextAsync(fleet.FileOf(Region), "signIn: {required: true}\n");
        fleet.StartSilo(Region);
        fleet.StartAgent(Region, "n01", ["--team-isolation", "none"]);
        await using var owner = new OrleansLepton(Region, fleet.GatewayOf(Region));
        await Fleet.Eventually(
            "a node", owner, async c => (await c.GetRegionAsync(Region)).State == "Ready", () => fleet.Output);

        await using var submitter = await Pair.Of(fleet, owner, AccessRoles.Submitter);
        await using var admin = await Pair.Of(fleet, owner, AccessRoles.Admin);
        await owner.HoldNodeAsync(Node, NodeAction.Cordon);

        var (bySubmitter, byAdmin) = (await Refused(submitter), await Refused(admin));

        Assert.Equal(RefusedToAdmin.Split([' ', '\n']), byAdmin);
        Assert.Equal(RefusedToSubmitter.Split([' ', '\n']), bySubmitter.Except(byAdmin));
    }

    /// <summary>Compares the answers to all calls, and returns the names of those that were refused.</summary>
    private static async Task<List<string>> Refused(Pair both)
    {
        var (http, orleans, scenes) = both;
        foreach (var scene in scenes) await scene.AddWaiting(http);
        List<string> refused = [], differences = [];
        foreach (var call in All)
        {
            // A fleet moves on between two reads, so they get more chances to meet the same state.
            var (expected, actual) = ("", "-");
            for (var left = call.IsRepeatable ? 50 : 1; left > 0 && expected != actual; left--)
            {
                expected = await Answer(call, http, scenes[0]);
                actual = await Answer(call, orleans, scenes[call.IsRepeatable ? 0 : 1]);
            }

            if (expected != actual) differences.Add($"{call.Method}:\n{expected}\n{actual}");
            if (actual.StartsWith("refused", StringComparison.Ordinal)) refused.Add(call.Method[..^"Async".Length]);
        }

        Assert.True(differences is [], string.Join('\n', differences));
        return refused;
    }

    /// <summary>The answer or refusal as text, without what differs from one moment or scene to the next.</summary>
    private static async Task<string> Answer(Call call, ILepton lepton, Scene scene)
    {
        string text;
        try
        {
            text = await call.Make(lepton, scene) switch
            {
                OutputContent file => $"{file.Sha256} {file.SizeBytes} {await Whole(file.Content)}",
                Stream lines => await Whole(lines),
                ApiKeyCreated made => JsonSerializer.Serialize(made.Key).Replace(made.Key.Id, "ID"),
                ApiKeyDetail key => JsonSerializer.Serialize(key).Replace(key.Id, "ID"),
                ServiceDetail service when !call.IsRepeatable =>
                    $"{(service.Name, service.Revision, service.Min, service.Max, service.ChangedBy)}",
                JobDetail job when !call.IsRepeatable => $"{(job.Name, job.State, job.Kept)}",
                SubmitAccepted job => JsonSerializer.Serialize(job with { Quote = null, Notes = null }),
                CancelAccepted cancel => JsonSerializer.Serialize(cancel with { Tasks = null }),
                DeletionReport report => Regex.Replace(JsonSerializer.Serialize(report), @"(?<=Bytes"":)\d+", "#"),
                var answer => JsonSerializer.Serialize(answer),
            };
        }
        catch (LeptonException refusal)
        {
            text = $"refused {refusal.Problem.Status} {refusal.Code} {refusal.Message} {refusal.Problem.Hint}";
        }

        if (!call.IsRepeatable) text = Regex.Replace(text.Replace(scene.Name, "NAME"), "[0-9A-Z]{26}", "ID");
        return Regex.Replace(text, @"\d{4}-\d\d-\d\dT[\d:.]+|\d+\.\d+(E-\d+)?|(?<=Seconds"":)\d+", "#");

        static async Task<string> Whole(Stream content)
        {
            using var reader = new StreamReader(content);
            return await reader.ReadToEndAsync();
        }
    }

    private sealed record Pair(HttpLepton Http, OrleansLepton Orleans, Scene[] Scenes) : IAsyncDisposable
    {
        public static async Task<Pair> Of(SiloFleet fleet, ILepton owner, string role)
        {
            var key = (await owner.CreateKeyAsync(new() { Role = role, Team = role })).Token;
            var http = new HttpLepton(fleet.Server(Region), key);
            var orleans = new OrleansLepton(Region, fleet.GatewayOf(Region), key);
            var scenes = await Task.WhenAll(Scene.Make(http, $"{role}-one"), Scene.Make(orleans, $"{role}-two"));
            return new(http, orleans, scenes);
        }

        public ValueTask DisposeAsync() => Orleans.DisposeAsync();
    }
}
