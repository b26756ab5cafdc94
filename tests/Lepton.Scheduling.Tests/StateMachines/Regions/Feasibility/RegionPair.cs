using Lepton.Model;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Feasibility;

/// <summary>Two regions that exchange their summaries, claims and bids. East owns the jobs.</summary>
internal sealed class RegionPair
{
    private int _nodes, _jobs;

    public RegionPair(Func<RegionSettings, RegionSettings>? change = null)
    {
        (East, West) = (Start(Some.East), Start(Some.West));

        MachineHarness Start(RegionId id)
        {
            var settings = change?.Invoke(Some.Settings(id)) ?? Some.Settings(id);
            var region = new MachineHarness(() => new RegionMachine(id, settings), settings).Activate();
            region.Answer<ClaimOwnership>(RegionHarness.Seat);
            return region;
        }
    }

    public MachineHarness East { get; }

    public MachineHarness West { get; }

    /// <summary>Bids travel without their causes.</summary>
    public bool OmitsCauses { get; init; }

    public static NodeSpec Node(int gpus = 0) =>
        Gpus.Node([.. Enumerable.Range(0, gpus).Select(number => Gpus.H100(number))]) with
        {
            Abilities = TaskNeeds.AllOfAgents,
        };

    public static JobSpec Spec(TaskTemplate task, int count = 1) =>
        Specs.Job(Specs.Group("only", 0, Math.Max(count, task.GangSize), task));

    public RegionPair Join(RegionId region, params NodeSpec[] nodes)
    {
        var healthy = new DeviceState("", DevicePhase.Healthy, Some.Epoch1, MachineHarness.Start, null);
        foreach (var spec in nodes)
        {
            (region == Some.East ? East : West).Ask(Specs.Says(new(region, $"n{++_nodes}"), 1, spec) with
            {
                Devices = [.. spec.Devices.Select(device => healthy with { Uuid = device.Uuid })],
            });
        }

        return Pass(3);
    }

    /// <summary>The answer that a submit gets.</summary>
    public TaskOutlook Outlook(TaskTemplate task)
    {
        var told = (Outlooks)West.Ask(new AskOutlook(Spec(task), []))!;
        return ((Outlooks)East.Ask(new AskOutlook(Spec(task), [told]))!).Tasks[0];
    }

    /// <summary>Submits a job without the checks of a submit, and returns its first task.</summary>
    public TaskId Submit(TaskTemplate task, int count = 1)
    {
        var job = new JobId(Some.East, $"job{++_jobs}");
        East.Ask(Specs.Ready(Spec(task, count), job));
        Pass(3);
        return new(job, 0);
    }

    /// <summary>Carries the tasks that East sends to West, and those that West returns.</summary>
    public RegionPair SendBack()
    {
        for (var round = 0; round < 3; round++, Pass(1))
        {
            while (East.Outbox.Find(send => send.Body is Dispatch).Body is Dispatch order)
            {
                var number = East.Dispatches().Count(one => one.Run.Task == order.Run.Task);
                var attempt = new AttemptId(order.Run.Task, number);
                East.Answer<Dispatch>(new Dispatched(attempt));
                West.Ask(new GuestWaits(attempt, order.Run));
            }

            while (West.Outbox.Find(send => send.Body is SendBack).Body is SendBack back)
            {
                West.Answer<SendBack>(Ack.Done);
                East.Ask(new TaskWaits(back.Attempt, East.Now, AttemptEndCause.NotStarted, back.Why, Some.West, 0, null)
                {
                    SentBackFor = back.Reason,
                });
            }
        }

        return this;
    }

    public RegionPair Pass(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            Carry(East.Pass(TimeSpan.FromSeconds(1)), West.Pass(TimeSpan.FromSeconds(1)));
            Carry(West, East);
        }

        return this;
    }

    private void Carry(MachineHarness from, MachineHarness to)
    {
        foreach (var send in from.Outbox.FindAll(one => one.Body is RegionBeat or ClaimList or BidList))
        {
            from.Outbox.Remove(send);
            var message = OmitsCauses && send.Body is BidList list
                ? list with { Bids = [.. list.Bids.Select(bid => bid with { Cause = null })] }
                : send.Body;
            from.Shell.Answered(send.Number, to.Ask(message)!);
            from.Run();
        }
    }
}
