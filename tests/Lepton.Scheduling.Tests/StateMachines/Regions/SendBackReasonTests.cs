using Lepton.Model;
using Lepton.Scheduling.StateMachines.Tasks;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

/// <summary>An owner learns by a code that its task can never run in another region.</summary>
public sealed class SendBackReasonTests
{
    [Theory]
    [InlineData(64_000, "None of the")]
    [InlineData(2000, "Queue default of us-east can never hold")]
    public void A_guest_beyond_all_nodes_or_the_quota_never_fits(long quota, string text)
    {
        var settings = Some.Settings() with { Queues = [new() { Name = "default", Quotas = [new("cpu", quota, 0)] }] };
        var region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        var attempt = new AttemptId(new TaskId(new JobId(Some.West, "guest"), 0), 1);

        region.Ask(new GuestWaits(attempt, Some.Run(0, Some.Template(8000)) with { Task = attempt.Task }));
        region.Answer<RegionBeat>(new RegionBeatReply(RegionHarness.Summary(Some.West)));

        Assert.Equal(SendBackReason.NeverFits, region.Waiting<SendBack>().Reason);
        Assert.StartsWith(text, region.Waiting<SendBack>().Why, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("NeverFits")]
    [InlineData("Unavailable")]
    public void The_code_reaches_the_owner(string code)
    {
        var task = new MachineHarness(() => new TaskMachine(Some.Task(), Some.East, Some.Settings())).Activate();
        var guest = new MachineHarness(() => new GuestMachine(Some.Task(), Some.West, Some.Settings())).Activate();
        task.Ask(Some.DispatchTo(Some.West));
        guest.Ask(task.Answer<GuestOffer>(Ack.Done));

        guest.Ask(new SendBack(Some.Attempt(), "Any text.") { Reason = Enum.Parse<SendBackReason>(code) });
        task.Ask(guest.Waiting<AttemptEnded>());

        Assert.Equal(code, $"{task.Waiting<TaskWaits>().SentBackFor}");
    }
}
