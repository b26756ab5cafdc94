using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Placement.Neighbours;
using Lepton.Scheduling.Queueing;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.StateMachines.Regions.State.Copies;
using Lepton.Scheduling.StateMachines.Regions.State.Failures;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>
/// Builds the state of a region. The parts get views of it, and a table that they change through their constructor.
/// </summary>
internal sealed class RegionState
    : IOrdersView, ICommittingView, IContactView, IMovingView, IPoolsView, IIntakeView, IAnswersView, IBalancingView
{
    /// <summary>Jobs remembered after their end.</summary>
    private const int RememberedJobs = 20_000;

    public RegionState(RegionId self, RegionSettings settings)
    {
        Self = self;
        Settings = settings;
        Peers = new PeerBook(settings);
        Buddies = new BuddyTable(self, settings, Peers);
        Queue = new TaskQueue(settings.Fleet);
        Queue.TakeOrders(settings.Queues);
        QueueUsage = new QueueUsage(settings.Queues);
        Admission = new Admission(QueueUsage, Ledger);
        Usage = new UsageNews(QueueUsage, Admission);
        Agenda = new Agenda(Tenure);
        RunTimes = new RunTimes(Queue);
        Estimator = new WorkEstimator(RunTimes.Model);
        SpeedRecorder = new SpeedRecorder(this);
        Refusals = new RefusalTable(self, settings, Peers, Agenda);
        Picker = new RegionPicker(self, Ledger, Peers);
        (Models, Ranking, Regions) = (new ModelOptions(this), new ModelRanking(this), new RegionRanking(this));
        Hopeless = new HopelessShapes(self, Ledger, Peers);
        Setups = new SetupFailures(self, Ledger, Peers);
        var placedTasks = new Dictionary<TaskId, PlacedTask>();
        (Failures, BadNodes) = (new FailureTable(this), new BadNodes(this));
        (FailedStarts, BadRegions) = (new FailedStarts(this), new BadRegions(this));
        Copies = new CopyTable(this);
        Neighbours = new NeighbourTable(self, Ledger, Queue, placedTasks, BadNodes, Copies);
        Placed = new PlacedTaskTable(self, placedTasks, Ledger, Peers, QueueUsage, Neighbours, Copies.Store);
        Reservations = new ReservationTable(this);
        Ledger.Rentable.Take(self, Buddies.IsStandIn ? [] : settings.Pools);
    }

    public RegionId Self { get; }

    public RegionSettings Settings { get; private set; }

    public Tenure Tenure { get; } = new();

    public Agenda Agenda { get; }

    public NodeLedger Ledger { get; } = new();

    public PeerBook Peers { get; }

    public BuddyTable Buddies { get; }

    public TaskQueue Queue { get; }

    public QueueUsage QueueUsage { get; }

    public Admission Admission { get; }

    public ReservationTable Reservations { get; }

    IReservations IWorkView.Reservations => Reservations;

    public Precedence Precedence => field ??= new(QueueUsage);

    public UsageNews Usage { get; }

    public PlacedTaskTable Placed { get; }

    IPlacedTasks IWorkView.Placed => Placed;

    public IReadOnlyDictionary<TaskId, Guest> Guests => GuestTable.All;

    public GuestTable GuestTable { get; } = new();

    public MoveTable Moves { get; } = new();

    public HostedClaims Claims => field ??= new(this);

    public SortedDictionary<TaskId, Auction> Auctions { get; } = [];

    public FleetLoad Fleet => field ??= new(this);

    public FleetShares FleetShares => field ??= new(this);

    public RestartPlaces RestartPlaces { get; } = new();

    public PrefetchTable Prefetches => field ??= new(this);

    public CopyTable Copies { get; }

    public LinkRates Links => field ??= new(this);

    public MachineRequests Requests => field ??= new(this);

    public QuoteHistory Quotes { get; } = new();

    public Dictionary<FreshGroup, string> StalledArrays { get; } = [];

    public ClosedJobs Closed { get; } = new(RememberedJobs);

    public NeighbourTable Neighbours { get; }

    public Neighbourhood Near => Neighbours.Near;

    public RunTimes RunTimes { get; }

    public WorkEstimator Estimator { get; }

    public SpeedRecorder SpeedRecorder { get; }

    public ForetoldStarts Foretold { get; } = new();

    public StartErrors StartErrors { get; } = new();

    public RefusalTable Refusals { get; }

    public SetupFailures Setups { get; }

    public FailureTable Failures { get; }

    public BadNodes BadNodes { get; }

    public FailedStarts FailedStarts { get; }

    public BadRegions BadRegions { get; }

    public RegionPicker Picker { get; }

    public ModelOptions Models { get; }

    public ModelRanking Ranking { get; }

    public RegionRanking Regions { get; }

    public HopelessShapes Hopeless { get; }

    public JobId Nobody => new(Self, "~");

    /// <summary>Other queues, prices, planning or rebalancing. What runs goes on, and is counted anew.</summary>
    public void Take(RegionSettings next)
    {
        Settings = next;
        Peers.Settings = next;
        Picker.Weigh();
        Ledger.Rentable.Take(Self, Buddies.IsStandIn ? [] : next.Pools);
        var before = QueueUsage.Tree;
        FleetShares.Configure();
        QueueUsage.Limits = FleetShares.Limits();
        Placed.ChangeQueues(FleetShares.Queues(), this.QueueOf);
        Queue.TakeOrders(next.Queues);
        Reservations.ChangeQueues(before);
        Peers.Freed();      // what had no chance may have one
    }
}
