using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;

namespace Lepton.Silo.Tests;

/// <summary>A real region whose settings change while it runs.</summary>
[IntegrationTier]
public sealed class ApplySettingsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-apply-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Takes_other_queues_while_it_runs_and_keeps_them()
    {
        await using (var region = await RegionHost.Start(Configuration(), Cancel))
        {
            var lepton = new HttpLepton(region.Configuration.Http);
            const string two = "region: us-east\nqueues: [{name: nlp}, {name: default}]";
            var asked = await lepton.ApplySettingsAsync(two, dryRun: true, Cancel);
            Assert.Equal(["queues[nlp]", "queues[default]"], asked.Changes.Select(c => c.Field));
            Assert.Equal(["default"], await Queues(lepton));

            await lepton.ApplySettingsAsync(two, cancel: Cancel);
            Assert.Equal(["default", "nlp"], await Queues(lepton));
        }

        await using var again = await RegionHost.Start(Configuration(), Cancel);
        var client = new HttpLepton(again.Configuration.Http);
        Assert.Equal(["default", "nlp"], await Queues(client));
        Assert.Contains("queues", Assert.Single(again.Notes), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_by_name_what_cannot_change_and_a_queue_that_has_work()
    {
        await using var region = await RegionHost.Start(Configuration(), Cancel);
        var lepton = new HttpLepton(region.Configuration.Http);
        const string task = """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"a","run":{"command":["true"]}}""";
        await lepton.SubmitAsync(task, new SubmitOptions(), Cancel);
        while ((await lepton.ListQueuesAsync(null, Cancel)).Items[0].Waiting == 0) await Task.Delay(20, Cancel);

        Task<LeptonException> Refused(string file) =>
            Assert.ThrowsAsync<LeptonException>(() => lepton.ApplySettingsAsync(file, cancel: Cancel));
        var lasting = await Refused(File("limits: {inbox: 500}"));
        var inUse = await Refused("region: us-east\nqueues: [{name: nlp}]");

        Assert.Equal((ProblemCodes.Conflict, ProblemCodes.Conflict), (lasting.Code, inUse.Code));
        Assert.Contains("limits.inbox cannot change", lasting.Message, StringComparison.Ordinal);
        Assert.Contains("Queue default cannot be removed: it has 1 task", inUse.Message, StringComparison.Ordinal);
        Assert.Equal(["default"], await Queues(lepton));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static async Task<IEnumerable<string>> Queues(HttpLepton lepton) =>
        (await lepton.ListQueuesAsync(null, Cancel)).Items.Select(q => q.Name).Order();

    private RegionConfiguration Configuration() => RegionConfigurationFile.Parse(File(""), "file");

    private string File(string more) => $$"""
        region: us-east
        dataFolder: {{_folder}}/data
        siloPort: {{_ports}}
        fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
        {{more}}
        """;
}
