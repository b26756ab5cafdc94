using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Hosting;
using Lepton.Model;
using Microsoft.Extensions.DependencyInjection;
using static Lepton.Silo.Tests.SignIn.SignedInFleet;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Schedules in two regions where callers sign in. Each test has its own team.</summary>
[IntegrationTier]
public sealed class ScheduleAccessTests(SignedInFleet fleet) : IClassFixture<SignedInFleet>
{
    private const string Spec =
        "apiVersion: lepton.dev/v1\nkind: Task\nname: leap\nschedule: 0 0 29 2 *\nrun:\n  command: [a]\n";

    [Fact]
    public async Task Only_its_team_sees_a_schedule_and_only_keys_of_its_queue_change_it()
    {
        var id = (await (await Of("nlp")).ApplyScheduleAsync(Spec)).Id;
        var (other, narrow) = (await Of("vision", West), fleet.As((await fleet.Key("submitter", "nlp", "dev")).Token));

        Assert.Empty((await other.ListSchedulesAsync()).Items);
        await Refused("NotFound", other.GetScheduleAsync("leap"));
        await Refused("NotFound", other.RunScheduleAsync(id));
        await Refused("NotFound", other.RemoveScheduleAsync(id));
        await Refused("NotAllowed", other.PauseScheduleAsync("leap", "nlp"));
        await Refused("NotAllowed", narrow.PauseScheduleAsync("leap"));
        await Refused("NotAllowed", narrow.RunScheduleAsync("leap"));
    }

    [Fact]
    public async Task Another_region_updates_the_same_schedule_and_runs_it_once_for_a_key()
    {
        var (east, west) = (await Of("speech"), await Of("speech", West));
        await Refused("InvalidSpec", east.SubmitAsync(Spec, new SubmitOptions()));
        var first = await east.ApplyScheduleAsync(Spec);
        await west.PauseScheduleAsync("leap");

        var second = await west.ApplyScheduleAsync(Spec.Replace("0 0 29", "5 0 29"));
        var job = await west.RunScheduleAsync("leap", idempotencyKey: "once");

        Assert.Equal((first.Id, "Paused", "5 0 29 2 *"), (second.Id, second.State, second.Cron));
        Assert.True((await east.RunScheduleAsync("leap", idempotencyKey: "once")).Replayed);
        Assert.Equal(job.Job, Assert.Single((await east.GetScheduleAsync("leap")).Runs).Job);
        await Refused("Conflict", east.ApplyScheduleAsync(Spec + "placement: {residency: [eu-west]}"));
        await east.RemoveScheduleAsync("leap");
        Assert.True(await east.ApplyScheduleAsync(Spec) is { State: "Active", Runs: [], NextTimes.Length: 5 });
    }

    [Fact]
    public async Task The_job_of_a_due_time_is_its_teams_and_is_refused_once_its_secret_is_gone()
    {
        var lepton = await Of("audio");
        await lepton.SetSecretAsync(new NewSecret { Name = "token", Value = "value" });
        var row = (await RowOf(await lepton.ApplyScheduleAsync(Spec + "  secrets: {TOKEN: token}")))!;

        var accepted = Assert.IsType<JobAccepted>(await Due(row, 1));
        await lepton.RemoveSecretAsync("token");

        Assert.Equal("leap", (await lepton.GetJobAsync($"{accepted.Job}")).Name);
        Assert.Equal(accepted with { Replayed = true }, await Due(row, 1));
        Assert.Contains("has no secret 'token'", Assert.IsType<Refused>(await Due(row, 2)).Text);
    }

    [Fact]
    public async Task A_schedule_pauses_with_the_last_key_of_who_wrote_it_and_a_teammate_takes_it_over()
    {
        var (owner, mate) = (fleet.As(fleet.OwnerKey(East)), await Of("left"));
        var first = await fleet.Key("submitter", "left");
        var second = await owner.CreateKeyAsync(
            new() { Rotates = first.Key.Id, Name = first.Key.Name, Role = "submitter", Team = "left" });
        await mate.ApplyScheduleAsync(Spec);
        var row = (await RowOf(await fleet.As(first.Token).ApplyScheduleAsync(Spec + "  env: {A: b}")))!;

        Assert.Null((await owner.RevokeKeyAsync(first.Key.Id)).Warnings);
        Assert.IsType<JobAccepted>(await Due(row, 1));
        var revoked = await owner.RevokeKeyAsync(second.Key.Id);

        Assert.Contains("Paused until somebody resumes it: schedule left/leap.", revoked.Warnings!.Value);
        Assert.Equal("Paused", (await mate.GetScheduleAsync("leap")).State);
        Assert.True(await Due(row, 1) is JobAccepted { Replayed: true });
        Assert.Equal(RefusalCode.NotAllowed, Assert.IsType<Refused>(await Due(row, 2)).Code);
        Assert.IsType<JobAccepted>(await Due((await RowOf(await mate.ResumeScheduleAsync("leap")))!, 3));
    }

    [Theory]
    [InlineData("forgotten", null, false)]
    [InlineData("", "revoked", true)]
    [InlineData(null, "revoked", false)]
    [InlineData(null, "of-an-issuer", true)]
    public async Task Only_a_user_who_had_a_key_can_lose_the_last_one(string? keyName, string? user, bool isAccepted)
    {
        var (owner, key) = (fleet.As(fleet.OwnerKey(East)), await fleet.Key("submitter", "gone"));
        await owner.RevokeKeyAsync(key.Key.Id);
        var name = $"s{Guid.NewGuid():N}";
        var row = (await RowOf(await owner.ApplyScheduleAsync(Spec.Replace("leap", name))))!;
        Assert.Equal("", row.Rule.KeyName);

        var spec = row.Spec with
        {
            User = user == "revoked" ? key.Key.Name : user, Schedule = row.Rule with { KeyName = keyName },
        };

        Assert.Equal(isAccepted, await Due(row with { Spec = spec }, 1) is JobAccepted);
    }

    [Fact]
    public async Task Retention_keeps_the_row_and_the_files_until_the_schedule_is_removed()
    {
        var lepton = await Of("video");
        var files = await lepton.UploadAsync(new MemoryStream([1, 2, 3]));
        var schedule = await lepton.ApplyScheduleAsync(Spec + $"files: {files}");
        await lepton.PauseScheduleAsync("leap");

        Assert.Equal((true, ArtifactStanding.Live), await InAYear());
        await lepton.RemoveScheduleAsync("leap");
        Assert.Equal((false, ArtifactStanding.Unnamed), await InAYear());

        async Task<(bool HasRow, ArtifactStanding Files)> InAYear()
        {
            var named = await NamedArtifacts.Read(Get<IRegionStore>(), Get<RegionArtifacts>(), default);
            await new RowSweep(Get<IRegionStore>(), new(), new(new()))
                .Expire(schedule.ChangedAt.AddYears(1), (_, _) => Task.CompletedTask, default);
            return (await RowOf(schedule) is not null, named.StandingOf(files[^64..]));
        }
    }

    [Fact]
    public async Task A_team_has_at_most_100()
    {
        var lepton = await Of("many");
        for (var i = 0; i < 100; i++) await lepton.ApplyScheduleAsync(Spec.Replace("leap", $"s{i}"));

        await Refused("LimitReached", lepton.ApplyScheduleAsync(Spec));
        Assert.Equal("s7", (await lepton.ApplyScheduleAsync(Spec.Replace("leap", "s7"))).Name);
    }

    private static async Task Refused(string code, Task call) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<LeptonException>(() => call)).Code);

    private async Task<HttpLepton> Of(string team, string region = East)
    {
        var lepton = fleet.As((await fleet.Key("submitter", team)).Token, region);
        await Eventually("both regions", async () => (await lepton.ListSchedulesAsync()).Missing is null);
        return lepton;
    }

    private Task<Reply> Due(ScheduleRow row, int day) => Get<ScheduledSubmitter>()(
        new(ScheduleIds.JobAt(row.Id, row.ChangedAt.AddDays(day)), row.Spec, row.ChangedAt.AddDays(day)));

    private async Task<ScheduleRow?> RowOf(ScheduleDetail schedule) =>
        (await Get<IRegionStore>().Read(ScheduleRow.Prefix + schedule.Id, default))?.Value.Row as ScheduleRow;

    private T Get<T>()
        where T : notnull => fleet.Services(East).GetRequiredService<T>();
}
