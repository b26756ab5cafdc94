using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class GrainTests
{
    private readonly FakeFleet _fleet = new();

    [Fact]
    public async Task Shows_rows_with_ids_as_text_and_without_what_is_unset()
    {
        var task = new TaskId(FakeFleet.Job, 3);
        var stored = FakeFleet.ARow(
            task, TaskPhase.Leased, FakeFleet.AnAttempt(1, FakeFleet.East) with { Devices = default });
        var owed = new OwedSend(1, Address.Of(FakeFleet.East), new TaskSettled(task));
        _fleet.Seen = new Inspection(
            Address.Of(task), 9, new StoredMachine(stored, [owed]), "S127.0.0.1:11111:1", new MemoryState(
                stored with { Phase = TaskPhase.Running }, FakeFleet.Noon));

        var grain = await _fleet.Client().GetGrainAsync("TASK", task.ToString());

        Assert.Equal(("Task", task.ToString(), "us-east", 9L), (grain.Kind, grain.Key, grain.Region, grain.ETag));
        Assert.Equal(("Leased", "Running"), (grain.Stored!.Value.GetProperty("phase").GetString(), grain.Memory!.Value.GetProperty("phase").GetString()));
        Assert.Equal(task.ToString(), grain.Stored.Value.GetProperty("task").GetString());
        var attempt = grain.Stored.Value.GetProperty("attempts")[0];
        Assert.Equal("us-east/n01", attempt.GetProperty("node").GetString());
        Assert.False(attempt.TryGetProperty("devices", out _));
        Assert.False(grain.Stored.Value.TryGetProperty("index", out _));
        Assert.Equal($"TaskSettled to {Address.Of(FakeFleet.East)}", Assert.Single(grain.Owes));
    }

    [Theory]
    [InlineData("tusk", "us-east/n01", ProblemCodes.BadParameter)]
    [InlineData("1", "us-east/n01", ProblemCodes.BadParameter)]
    [InlineData("node", "us-east", ProblemCodes.BadParameter)]
    [InlineData("node", "mars/n01", ProblemCodes.NotFound)]
    public async Task Names_what_is_wrong_with_a_question(string kind, string key, string code) =>
        Assert.Equal(
            code, (await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().GetGrainAsync(kind, key))).Code);

    [Fact]
    public async Task Shows_nothing_to_who_is_no_operator()
    {
        _fleet.Seen = new Inspection(Address.Of(FakeFleet.East), 0, null, null, null);
        var caller = new Caller(new TenantId("nlp"), "ada", []);
        Assert.Equal(ProblemCodes.NotFound, (await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().For(caller).GetGrainAsync("region", "us-east"))).Code);
    }
}
