using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Gates;

/// <summary>A region with a pool and no free node, and two tasks of one kind under one hold.</summary>
internal sealed class HeldWork
{
    private const string Checkpoint = "ap-south/abc";
    private static readonly RegionId South = new("ap-south");
    private readonly JobId _job;
    private long _beats;

    public HeldWork(string hold, string kind)
    {
        _job = kind.StartsWith("guest", StringComparison.Ordinal) ? new JobId(Some.West, "guest") : Some.Job;
        var settings = Some.Settings() with
        {
            Fleet = [Some.East, Some.West, South],
            Pools = [Pools.PoolRig.Usual],
            ChargeEvery = TimeSpan.FromSeconds(30),
            Budgets = [new(TenantId.Default, 10_000_000, BudgetAction.Hold, 0.8)],
            Queues = hold == "quota" ? [new() { Name = "default", Quotas = [new("cpu", 4000, 0)] }] : [],
        };
        Region = RegionHarness.Confirmed(settings).WithNodes(Some.N1);
        Region.Ask(new RegionBeat(RegionHarness.Summary(South)));
        Region.Pass(TimeSpan.FromMinutes(5));
        if (hold != "owner lease") HearOwner();
        var template = Some.Template() with { Regions = [Some.East] };
        var filler = Specs.Group("filler", 2, 1, template with { Demand = new Demand(Some.Cpus(4000)) });
        var tasks = Specs.Group("main", 0, 2, template with
        {
            GangSize = kind.EndsWith("gang", StringComparison.Ordinal) ? 2 : 0,
            Elastic = kind == "elastic" ? new(2, 2) : kind == "surplus" ? new(0, 2) : null,
            StartAfter = hold == "start time" ? Region.Now.AddHours(1) : null,
        });
        var spec = Specs.Job(tasks, filler) with
        {
            Parallelism = hold == "parallelism" ? 1 : 0,
            Budget = new JobBudget(1_000_000, BudgetAction.Hold),
            Earlier = hold == "retried checkpoint" ? Earlier() : null,
        };
        Region.Ask(new JobReady(Some.Job, spec, Region.Now, [new("filler", 2, 1)], []));
        Region.AnswerDispatches();
        if (hold == "team budget")
        {
            var (month, prices) = (MachineHarness.Start, PriceHistory.Of(settings.Prices));
            Region.Ask(new UsageChanged(new(1, month, month, [new("default", 11e6, 0)], [], prices)));
        }

        if (hold == "full disk") Region.Ask(new DiskMeasured(new(90, 1000, 100, 50), [(TenantId.Default, 800)]));
        if (hold == "queue hold")
        {
            Region.Ask(new TakeSettings(settings with { Queues = [new() { Name = "default", IsHeld = true }] }));
        }

        if (_job == Some.Job) Submit(spec, hold);
        else Delegate(tasks.Template, hold);
        Region.Pass(2 * settings.HeartbeatEvery);
    }

    public MachineHarness Region { get; }

    public PendingReason? Reason => Region.Explain(new TaskId(_job, 1)).Reason;

    public bool Rents => !((Growth)Region.Ask(new AskGrowth([new PoolState("rented")]))!).Wanted.IsEmpty;

    /// <summary>How many waiting tasks a region reports to the coordinator.</summary>
    public static int Reported(MachineHarness region) => ((WorldReport)region.Ask(new AskReport())!).Work
        .Where(work => work.What.On is null).Sum(work => work.Pieces * work.What.Members);

    /// <summary>Adds a node, and returns how many of the two tasks start.</summary>
    public int StartOnNewNode() => Region.WithNodes(Some.N2).Dispatches().Count(order => order.Run.Task.Index < 2);

    private static EarlierJob Earlier()
    {
        var earlier = new EarlierJob(new JobId(Some.East, "earlier"));
        return earlier with { Checkpoints = earlier.Checkpoints.Add(0, Checkpoint).Add(1, Checkpoint) };
    }

    private void HearOwner()
    {
        for (var round = 0; round < 3; round++)
        {
            foreach (var send in Region.Outbox.FindAll(s => s.Body is RegionBeat && s.To.Region == Some.West))
            {
                Region.Shell.Answered(send.Number, new RegionBeatReply(RegionHarness.Summary(Some.West, ++_beats)));
            }

            Region.Pass(TimeSpan.FromSeconds(1));
        }
    }

    private void Submit(JobSpec spec, string hold)
    {
        if (hold == "job hold") spec = spec with { Revision = 1, Hold = new("ann", Region.Now, null, false) };
        Region.Ask(new JobReady(Some.Job, spec, Region.Now, [new("main", 0, 2)], []));
        for (var index = 0; index < 2 && hold is "backoff" or "checkpoint" or "job budget"; index++)
        {
            Region.Ask(RegionHarness.Waits(index, 1, AttemptEndCause.ExitNonZero) with
            {
                NotBefore = hold == "backoff" ? Region.Now.AddHours(1) : default,
                RestoreFrom = hold == "checkpoint" ? Checkpoint : null,
                SpentUsdMicros = hold == "job budget" ? 2e6 : 0,
            });
        }
    }

    private void Delegate(TaskTemplate template, string hold)
    {
        for (var index = 0; index < 2; index++)
        {
            var run = Some.Run(index, template) with
            {
                Task = new TaskId(_job, index),
                RestoreFrom = hold == "checkpoint" ? Checkpoint : null,
                Gang = template.IsGang ? new GangRun(0, [0, 1], Some.Epoch1, 1) : null,
            };
            Region.Ask(new GuestWaits(new AttemptId(run.Task, 1), run));
        }
    }
}
