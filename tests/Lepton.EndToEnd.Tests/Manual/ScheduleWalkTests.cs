using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The spec of the page about schedules, on real silos and by the real clock.</summary>
[LongTier]
public sealed class ScheduleWalkTests : IAsyncDisposable
{
    private const string East = "us-east", South = "ap-south";

    private static readonly string s_page =
        File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "guides", "schedules.md"));

    private readonly SiloFleet _fleet = new();

    private string Folder => Directory.CreateDirectory(Path.Combine(_fleet.Home, "project")).FullName;

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    [Fact]
    public async Task Each_minute_has_one_job_through_a_takeover_and_a_restart()
    {
        await File.WriteAllTextAsync(Path.Combine(Folder, "nightly.yaml"), Block("yaml"));
        await File.WriteAllTextAsync(Path.Combine(Folder, "report.sh"), "echo for $SCHEDULED_AT with ${#TOKEN}");
        await File.AppendAllTextAsync(_fleet.FileOf(East), "\nbuddies: [eu-west]\n");
        foreach (var region in SiloFleet.Regions) _fleet.StartSilo(region);
        _fleet.StartAgent(South);
        await IsAtHome();

        await _fleet.Client(East).SetSecretAsync(new NewSecret { Name = "token", Value = "eleven-long" });
        var (buddy, plain) = (await EveryMinute("buddy"), await EveryMinute("region"));
        Programs.Signal(_fleet.Silo(East).Id, Programs.SigKill);
        await _fleet.Exit(_fleet.Silo(East));
        var killed = DateTimeOffset.UtcNow;

        await HasOneJobEachMinute(buddy, killed);
        var listed = await _fleet.Client(South).ListSchedulesAsync();
        Assert.Equal((buddy.Id, East), (Assert.Single(listed.Items).Id, Assert.Single(listed.Missing!.Value).Region));
        await Lepton(South, "schedule", "pause", "buddy");

        _fleet.StartSilo(East);
        await IsAtHome();
        await HasOneJobEachMinute(plain, killed);
        await HasOneJobEachMinute(buddy, killed);
        Assert.Contains("Paused", await Lepton(East, "schedule", "status", "buddy"));
    }

    private static string Block(string language) => Regex.Match(s_page, $"```{language}\n([^`]*)\n```").Groups[1].Value;

    private async Task<ScheduleDetail> EveryMinute(string durability)
    {
        string[] changes =
        [
            $"name={durability}", $"durability={durability}",
            "schedule={cron: '* * * * *', overlap: allow, missed: all}",
            "run={command: [sh, report.sh], secrets: {TOKEN: token}}",
        ];

        // No job has brought these files to another region.
        await File.WriteAllTextAsync(Path.Combine(Folder, "version"), durability);
        await Lepton(East, ["submit", "nightly.yaml", .. changes.SelectMany(change => new[] { "--set", change })]);
        return await _fleet.Client(East).GetScheduleAsync(durability);
    }

    /// <summary>It reads only jobs, because a question to the schedule would wake it.</summary>
    private async Task HasOneJobEachMinute(ScheduleDetail schedule, DateTimeOffset beyond)
    {
        List<JobSummary> jobs = [];
        await _fleet.Eventually($"the jobs of {schedule.Name}", South, async lepton =>
        {
            jobs = [.. (await lepton.ListJobsAsync(new JobFilter { Name = schedule.Name })).Items];
            return jobs.Exists(job => job.SubmittedAt > beyond) && jobs.TrueForAll(job => job.State == "Succeeded");
        });
        var logs = await Task.WhenAll(jobs.Select(job => Lepton(South, "logs", job.Id, "--follow")));
        var minutes = jobs.Select((_, i) => schedule.ChangedAt.AddMinutes(i + 1))
            .Select(due => FormattableString.Invariant($"for {due:yyyy-MM-ddTHH:mm}:00+00:00 with 11\n"));
        Assert.Equal(minutes, logs.Order(StringComparer.Ordinal));
    }

    private Task IsAtHome() => _fleet.Eventually("us-east to serve its jobs", East, async lepton =>
        (await lepton.ListHoldingsAsync()).Items is [{ State: HoldingDetail.Copied, Holder: East }]
        && (await lepton.ListSchedulesAsync()).Missing is null);

    private async Task<string> Lepton(string region, params string[] arguments)
    {
        var (exit, output, error) = await CommandLine.Run(_fleet.Server(region), Folder, arguments);
        Assert.True(exit == 0, $"{string.Join(' ', arguments)}: {output}{error}");
        return output;
    }
}
