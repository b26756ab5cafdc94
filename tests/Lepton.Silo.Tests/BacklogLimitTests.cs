using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Silo.Tests.SignIn;
using Lepton.Tests.Shared;

namespace Lepton.Silo.Tests;

/// <summary>A real region without nodes, whose jobs therefore stay unfinished.</summary>
[IntegrationTier]
public sealed class BacklogLimitTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-backlog-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_limit_holds_through_a_restart_and_a_job_that_ends_makes_room()
    {
        var lepton = new HttpLepton(new Uri($"http://127.0.0.1:{_ports + 2}/"));
        string first;
        await using (await Start())
        {
            first = (await Submit(lepton, "a")).Job;
            await Submit(lepton, "b");
            await Refused(lepton);
        }

        await using var again = await Start();
        await Refused(lepton);
        Assert.Equal(first, (await Submit(lepton, "a")).Job);

        await lepton.CancelJobAsync(first, new CancelOptions(), Cancel);
        await SignedInFleet.Eventually(
            "the job to end", async () => TaskStates.IsJobOver((await lepton.GetJobAsync(first, Cancel)).State));
        await Submit(lepton, "c");
    }

    [Fact]
    public async Task Only_its_user_can_read_the_store_and_the_data()
    {
        Directory.CreateDirectory(Path.Combine(_folder, "data"));

        await using var region = await Start();

        foreach (var name in (string[])["region.db", "data"])
        {
            if (OperatingSystem.IsWindows()) continue;
            Assert.Equal(0, (int)File.GetUnixFileMode(Path.Combine(_folder, name)) & 0b111_111);
        }
    }

    private static async Task Refused(HttpLepton lepton)
    {
        var refused = await Assert.ThrowsAsync<LeptonException>(() => Submit(lepton, "c"));
        Assert.Equal(429, refused.Problem.Status);
        Assert.Contains("has 2 unfinished jobs in us-east; the limit is 2", refused.Message, StringComparison.Ordinal);
    }

    private static Task<SubmitAccepted> Submit(HttpLepton lepton, string key) => lepton.SubmitAsync(
        """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"a","run":{"command":["true"]}}""",
        new SubmitOptions { IdempotencyKey = key },
        Cancel);

    private Task<RegionHost> Start() => RegionHost.Start(
        new RegionConfiguration
        {
            Region = "us-east",
            SiloPort = _ports,
            DataFolder = _folder,
            Fleet = [new FleetMember("us-east", $"127.0.0.1:{_ports + 1}", $"http://127.0.0.1:{_ports + 2}/")],
            Limits = new RegionLimits { TeamJobs = 2 },
        },
        Cancel);
}
