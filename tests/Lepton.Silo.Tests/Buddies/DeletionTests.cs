using System.Text;
using Lepton.Client;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Lepton.Silo.Tests.SignIn;
using Lepton.Tests.Shared;
using static Lepton.Silo.Tests.Buddies.BuddyFleet;

namespace Lepton.Silo.Tests.Buddies;

/// <summary>A deletion reaches every region that has something of the job.</summary>
[IntegrationTier]
public sealed class DeletionTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("buddy")]
    [InlineData("region")]
    public async Task A_deleted_job_frees_all_regions_also_one_that_was_down(string durability)
    {
        await using var fleet = new BuddyFleet();
        await fleet.StartAll();
        var (east, job) = (fleet.At(East), await Succeeded(fleet, durability));
        Assert.True(JobId.TryParse(job, out var id));
        await (await Answer(() => east.OpenOutputAsync($"{job}/0", "model", 0, Cancel))).Content.DisposeAsync();
        var all = new DeleteOptions { OlderThan = TimeSpan.Zero, DryRun = true };
        var planned = Assert.Single(await east.DeleteAllAsync(all, Cancel).ToListAsync(Cancel));
        Assert.Equal((job, Encoding.UTF8.GetByteCount(QuickNode.Log + QuickNode.Output)), (planned.Id, planned.Bytes));
        var young = all with { OlderThan = TimeSpan.FromDays(1), DryRun = false };
        Assert.Empty(await east.DeleteAllAsync(young, Cancel).ToListAsync(Cancel));

        var task = (TaskRow)(await fleet.Get<IRegionStore>(East).Read(TaskRow.KeyOf(new(id, 0)), Cancel))!.Value.Row;
        await fleet.Stop(South);
        await Answer(() => new JobHandle(east, job).DeleteAsync(cancel: Cancel));
        await fleet.Start(South);

        List<string> left = [];
        var waited = await Record.ExceptionAsync(() =>
            SignedInFleet.Eventually("all regions to be empty", async () => (left = await Left(fleet, id)) is []));
        Assert.True(waited is null, $"{waited?.Message} Left: {string.Join(", ", left)}");
        if (id.IsBuddy()) await CopiesNoLogOf(fleet, task);
        var gone = await Assert.ThrowsAsync<LeptonException>(() => Answer(() => east.GetJobAsync(job[..16], Cancel)));
        Assert.StartsWith($"Job {job} was deleted by local on ", gone.Message);
        var again = await Assert.ThrowsAsync<LeptonException>(() => Submit(fleet, durability));
        Assert.Contains("which was deleted", again.Message);
        var unknown = id with { Key = id.Key[..^1] + (id.Key[^1] == '0' ? '1' : '0') };
        var deleted = await DeletedJobs.Among([unknown, id], fleet.Get<IRegionGateway>(West), Cancel);
        Assert.Equal([id], deleted.Keys);
    }

    /// <summary>The buddy still owes a copy, and the region that ran the task has not removed the log yet.</summary>
    private static async Task CopiesNoLogOf(BuddyFleet fleet, TaskRow deleted)
    {
        var run = new AttemptId(deleted.Task, deleted.Attempts[^1].Number);
        await fleet.Get<ILogStore>(South).Append(run, 0, Encoding.UTF8.GetBytes(QuickNode.Log), Cancel);
        var mirror = await fleet.Get<IRegionStore>(West).Scan(new(MirrorRow.Prefix, false), Cancel)
            .Select(record => (MirrorRow)record.Value.Row).FirstAsync(row => row.Home.Value == East, Cancel);
        var copies = (Regions.BuddyLogs)fleet.Get<IBuddyLogs>(West);

        copies.Note(mirror, deleted);

        await SignedInFleet.Eventually("the round", () => Task.FromResult(!copies.Follows(run)));
        Assert.Empty(fleet.Get<FileLogStore>(West).Of(deleted.Task.Job));
    }

    private static async Task<List<string>> Left(BuddyFleet fleet, JobId job)
    {
        List<string> left = [];
        foreach (var region in (string[])[East, West, South])
        {
            if (fleet.Get<RegionArtifacts>(region).TotalBytes > 0) left.Add($"files in {region}");
            if (fleet.Get<FileLogStore>(region).Of(job).Any()) left.Add($"a log in {region}");
            await foreach (var record in fleet.Get<IRegionStore>(region).Scan(new("", false), Cancel))
            {
                if (record.Value.Row is JobRow or TaskRow or GuestRow) left.Add($"{record.Key} in {region}");
            }
        }

        return left;
    }

    /// <summary>A job of us-east that has run in ap-south.</summary>
    private static async Task<string> Succeeded(BuddyFleet fleet, string durability)
    {
        await using var node = new QuickNode(fleet, South);
        var job = await Submit(fleet, durability);
        await SignedInFleet.Eventually(
            "its end", async () => (await Answer(() => fleet.At(East).GetJobAsync(job, Cancel))).State == "Succeeded");
        return job;
    }

    private static async Task<string> Submit(BuddyFleet fleet, string durability)
    {
        var spec = $$"""
            {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "done", "run": {"command": ["true"]},
             "outputs": ["model"], "durability": "{{durability}}"}
            """;
        return (await Answer(() => fleet.At(East).SubmitAsync(spec, new SubmitOptions("us-east/done"), Cancel))).Job;
    }
}
