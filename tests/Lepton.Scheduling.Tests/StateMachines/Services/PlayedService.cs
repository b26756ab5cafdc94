using Lepton.Model;
using Lepton.Scheduling.StateMachines.Services;

namespace Lepton.Scheduling.Tests.StateMachines.Services;

/// <summary>The machine of a service, with a test in the place of its people, jobs, nodes and proxy.</summary>
internal sealed class PlayedService
{
    public static readonly ServiceId Id = new(TenantId.Default, "chat");

    private long _order;
    private bool _hasPeers;

    public PlayedService(RegionId? region = null)
    {
        Region = region ?? Some.East;
        Machine = new MachineHarness(() => new ServiceMachine(Id, Some.Settings(Region)))
        {
            Agrees = message => message switch
            {
                SubmitJob submit => new JobAccepted(submit.Job, 1, Replayed: false),
                CancelJob or CancelTask or CallServiceWebhook => Ack.Done,
                AskPeers => _hasPeers ? new Unanswered("busy") : RegionSays,
                CompareService => new Unanswered("silent"),
                _ => null,
            },
        }.Activate();
    }

    public RegionId Region { get; }

    public PeersKnown RegionSays { get; set; } = new([]);

    public MachineHarness Machine { get; }

    public ServiceRow Row => Machine.RowAs<ServiceRow>();

    public ServiceDefinition Definition => Row.Definition;

    public ServiceStatus Status => ((ServiceDescription)Machine.Ask(new DescribeService())!).Status;

    public List<Replica> Live => [.. Row.Replicas.Where(replica => !replica.IsStopping)];

    public Replica Newest => Row.Replicas[^1];

    /// <summary>Each replica as its revision and state, oldest first.</summary>
    public string Replicas => string.Join(", ", Row.Replicas.Select(replica =>
        $"{Definition.Find(replica.Revision)?.Number} "
        + (replica.IsStopping ? "stops" : replica.IsReady ? "ready" : replica.IsPlaced ? "starts" : "waits")));

    public static JobSpec Spec(int members = 1, Residency? residency = null) => new()
    {
        Kind = "Service",
        Name = Id.Name,
        Residency = residency,
        Groups =
        [
            new(Id.Name,
                0, members, Some.Template() with { Replica = new(Id.Name, null, TimeSpan.FromHours(1)) }, [], [], []),
        ],
    };

    /// <summary>Creates the service, and lets its replicas become steady.</summary>
    public static PlayedService Running(ServiceRules rules, RegionId[]? regions = null, JobSpec? spec = null)
    {
        var service = new PlayedService { _hasPeers = regions is [_, _, ..] };
        service.Change(
            next => next.WithRevision(spec ?? Spec()) with { Rules = rules, Regions = [.. regions ?? [Some.East]] });
        foreach (var replica in service.Live) service.Tell(replica);
        service.Machine.Pass(rules.Steady);
        return service;
    }

    public void Change(Func<ServiceDefinition, ServiceDefinition> change)
    {
        var known = Machine.Stored is null ? new ServiceDefinition { Service = Id } : Definition;
        Assert.IsType<Ack>(
            Machine.Ask(new DefineService(change(known.Next(Region, "ann", Machine.Now)), known.Version)));
    }

    public void Update() => Change(next => next.WithRevision(Spec()));

    public ReplicaNews Tell(Replica replica, bool isReady = true, bool mustLeave = false)
    {
        var attempt = new AttemptId(new TaskId(replica.Job, 0), 1);
        var news = new ReplicaNews(attempt, Some.N1, ++_order) { IsReady = isReady, MustLeave = mustLeave };
        Machine.Ask(news);
        return news;
    }

    public void End(Replica replica, JobPhase phase = JobPhase.Cancelled) =>
        Machine.Ask(new ReplicaEnded(replica.Job, phase, "exit code 1", Machine.Now));

    public void EndStopping()
    {
        foreach (var replica in Row.Replicas.Where(replica => replica.IsStopping)) End(replica);
    }

    /// <summary>The proxy reports this demand each second.</summary>
    public void Load(double demand, int seconds, params ReplicaLoad[] loads)
    {
        for (var second = 0; second < Math.Max(1, seconds); second++)
        {
            Machine.Ask(new ReportLoad("door", ++_order, demand) { Loads = [.. loads] });
            if (seconds > 0) Pass(1);
        }
    }

    /// <summary>The proxy reports a second with these requests and errors for each ready replica.</summary>
    public void Serve(Func<Replica, int> errors, int requests = 20, int ejections = 0)
    {
        var outcomes = Live.Where(replica => replica.IsReady).Select(replica => new ReplicaOutcomes(
            replica.Job, replica.Revision, new(requests, errors(replica)), errors(replica) > 0 ? ejections : 0));
        Machine.Ask(new ReportLoad("door", ++_order, 1) { Outcomes = [.. outcomes] });
        Pass(1);
    }

    public void Pass(double seconds) => Machine.Pass(TimeSpan.FromSeconds(seconds));
}
