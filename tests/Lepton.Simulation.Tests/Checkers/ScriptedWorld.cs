using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Simulation.Checkers;

namespace Lepton.Simulation.Tests.Checkers;

/// <summary>Shows one checker a test's own rows and events, so that no seed decides what it sees.</summary>
internal sealed class ScriptedWorld : IWorldView
{
    public static readonly RegionId East = new("us-east"), West = new("eu-west");

    private readonly Dictionary<string, StoredRecord> _rows = [];

    public ScriptedWorld(Func<IWorldView, IChecker> checker) => Checker = checker(this);

    public IChecker Checker { get; }

    public List<string> Violations { get; } = [];

    public TimeSpan Now { get; private set; }

    public IEnumerable<RegionId> Regions => [East];

    public ImmutableArray<QueueSettings> Queues { get; init; } = [];

    public double RepairPercent => 20;

    /// <summary>Each event comes a second after the one before.</summary>
    public void Show(SimulationEvent happened)
    {
        Now += TimeSpan.FromSeconds(1);
        Checker.Observe(happened);
    }

    public void Arrive(Message message) => Show(new MessageArrived(Address.Of(East), message, false));

    public void Write(Row row)
    {
        var before = Read(East, row.Key);
        Show(new RowWritten(East, before, _rows[row.Key] = new(row.Key, 1, new(row, []))));
    }

    public StoredRecord? Read(RegionId region, string key) => _rows.GetValueOrDefault(key);

    public IEnumerable<StoredRecord> Rows(RegionId region, string prefix) =>
        _rows.Values.Where(record => record.Key.StartsWith(prefix, StringComparison.Ordinal));

    public void Violate(string rule, string message, params IReadOnlyCollection<string> entities) =>
        Violations.Add(message);

    public Capacity CapacityOf(NodeId node) => throw new NotSupportedException();

    public ImmutableArray<Device> DevicesOf(NodeId node) => [];

    public ImmutableSortedDictionary<string, string> LabelsOf(NodeId node) =>
        ImmutableSortedDictionary<string, string>.Empty;

    public ImmutableArray<Taint> TaintsOf(NodeId node) => [];
}
