using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>
/// Who may enter a task. The fleet is not the shared one, as it gets a node. That node dials no tunnel, like the agent
/// of an earlier release, so whoever is let in is told that.
/// </summary>
[IntegrationTier]
public sealed class SessionGuardTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Spec = """
        {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "entered", "run": {"command": ["true"]}}
        """;

    [Fact]
    public async Task Only_submitters_of_the_team_are_let_in_and_the_audit_log_has_them()
    {
        var ada = await fleet.Key("submitter", "default");
        await using var node = new PlayedNode(fleet, new NodeId(new RegionId(SignedInFleet.West), "n01"));
        await SignedInFleet.Eventually("the node to be known", async () =>
            (await fleet.As(ada.Token).ListRegionsAsync()).Items.Any(region => region.State == "Ready"));
        var job = (await fleet.As(ada.Token).SubmitAsync(Spec, new SubmitOptions())).Job;
        await SignedInFleet.Eventually(
            "the task to run", async () => (await fleet.As(ada.Token).GetTaskAsync(job)).State == "Running");
        (string Token, int Status, string Why)[] refused =
        [
            ((await fleet.Key("submitter", "nlp")).Token, 404, "is not known"),
            ((await fleet.Key("viewer", "default")).Token, 403, "needs the role submitter"),
            ((await fleet.Key("admin", "platform")).Token, 403, "belongs to team default"),
            ((await fleet.Key("submitter", "default", "night")).Token, 403, "queue night only"),
            (fleet.Services(SignedInFleet.West).GetRequiredService<IMachineKey>().Token!, 403, "region us-east owns"),
        ];

        foreach (var path in (string[])[$"/api/v1/tasks/{job}/0/exec?command=id", $"/api/v1/tasks/{job}/0/ports/80"])
        {
            foreach (var region in (string[])[SignedInFleet.East, SignedInFleet.West])
            {
                foreach (var (token, status, why) in refused) Says(status, why, await Open(path, token, region));
                Says(403, "ForbiddenOrigin", await Open(path, ada.Token, region, origin: "https://other.example"));
            }
        }

        // The other region does not know the owner's key, so that one is passed on in the region's own name.
        var admitted = ((string[])[ada.Token, fleet.OwnerKey(SignedInFleet.East)])
            .Select(token => Open($"/api/v1/tasks/{job}/0/exec?command=id", token, SignedInFleet.East));
        Assert.All(await Task.WhenAll(admitted), answer => Says(503, "eu-west/n01 has no tunnel", answer));
        var auditor = fleet.As(refused[2].Token);
        var filter = new AuditFilter { Who = ada.Key.Name, Call = "ExecInTask", Outcomes = ["Done"] };
        await SignedInFleet.Eventually("both regions to note the session", async () =>
            (await auditor.ListAuditAsync(filter)).Items.Count(e => e.Target == $"{job}/0#1 /exec?command=id") == 2);
    }

    [Theory]
    [InlineData("exec?tty=perhaps", "is not true or false")]
    [InlineData("exec?rows=-1", "is not a number")]
    [InlineData("exec?command=--user", "is not a program")]
    [InlineData("exec?shell=bash", "is not known here")]
    [InlineData("ports/70000", "is not a port")]
    public async Task A_bad_parameter_is_named(string route, string why) => Says(
        400, why, await Open($"/api/v1/tasks/none/0/{route}", fleet.OwnerKey(SignedInFleet.East), SignedInFleet.East));

    private static void Says(int status, string why, (int Status, string Body) answer) => Assert.True(
        answer.Status == status && answer.Body.Contains(why, StringComparison.Ordinal), $"Not '{why}': {answer}");

    private Task<(int Status, string Body)> Open(string path, string token, string region, string? origin = null) =>
        fleet.OpenSession(path, token, region, origin);
}
