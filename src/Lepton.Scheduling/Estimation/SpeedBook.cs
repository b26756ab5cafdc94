using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Measured rates by kind of job, model, nodes and width.</summary>
/// <remarks>
/// A kind is a <see cref="RunTimeKey.Class"/>, so it begins with its team. A full book forgets the least recently
/// measured kind of the team that has the most kinds.
/// </remarks>
internal sealed class SpeedBook(int kindLimit = SpeedBook.KindLimit)
{
    public const int KindLimit = 4_096;

    private readonly Dictionary<string, KindSpeeds> _kinds = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Team> _teams = new(StringComparer.Ordinal);

    private readonly SortedSet<Team> _bySize = new(Comparer<Team>.Create((a, b) =>
        a.Kinds.Count != b.Kinds.Count ? a.Kinds.Count - b.Kinds.Count : string.CompareOrdinal(a.Name, b.Name)));

    /// <summary>Grows whenever a prediction may have changed.</summary>
    public long Version { get; private set; }

    public SpeedChanges Changes { get; } = new();

    public IEnumerable<SpeedRow> Rows => _kinds.Values.Select(kind => kind.Row);

    /// <summary>The assumed effect of width and nodes on a rate.</summary>
    public static double Scaling(Allocation on) => Math.Exp(KindSpeeds.LogScaling(on));

    public KindSpeeds? Find(string kind) => _kinds.GetValueOrDefault(kind);

    /// <summary>Each team has its own factors, so false reports mislead no other team.</summary>
    public ModelFactors? FactorsOf(string kind) =>
        _teams.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(TeamName(kind), out var team) ? team.Factors : null;

    /// <summary>Learns the steps a second of a run.</summary>
    public void Learn(string kind, Allocation on, double rate, TimeSpan? startup, double? replaces = null) =>
        Learn(kind, new SpeedSample(on, Math.Log(rate), default) { Startup = startup }, replaces);

    /// <param name="replaces">The rate that the same run has reported before.</param>
    public void Learn(string kind, SpeedSample run, double? replaces = null, SpeedScore? score = null)
    {
        if (!run.IsValid()) return;
        Changes.Measured(kind);
        Put(RowOf(kind).With(run, replaces).With(score));
    }

    /// <summary>Replaces what another region has measured of a kind, so a repeated row counts once.</summary>
    public void Merge(RegionId origin, SpeedRow row) => Put(RowOf(row.Kind).Merged(origin, row));

    public void Restore(IEnumerable<SpeedRow> rows)
    {
        foreach (var row in rows.OrderBy(row => row.Index.Time).ThenBy(row => row.Kind, StringComparer.Ordinal))
        {
            if (row.Samples.Any(sample => sample.Origin is null)) Changes.Measured(row.Kind);
            Put(row);
            Changes.Saved(row.Kind, exists: true);
        }
    }

    private static ReadOnlySpan<char> TeamName(string kind) => kind.AsSpan(0, Math.Max(0, kind.AsSpan().IndexOf('/')));

    private SpeedRow RowOf(string kind) => Find(kind)?.Row ?? new(kind, [], []);

    private void Put(SpeedRow row)
    {
        if (row.Samples.IsEmpty) return;
        var name = TeamName(row.Kind).ToString();
        if (!_kinds.ContainsKey(row.Kind) && _kinds.Count >= kindLimit)
        {
            var (largest, own) = (_bySize.Max!, _teams.GetValueOrDefault(name));
            Evict(own?.Kinds.Count + 1 >= largest.Kinds.Count ? own! : largest);
        }

        if (!_teams.TryGetValue(name, out var team)) _teams[name] = team = new Team(name);
        _bySize.Remove(team);
        Remove(team, row.Kind);
        var kind = _kinds[row.Kind] = new KindSpeeds(row, team.Factors);
        team.Factors.Add(kind.Comparisons);
        team.Kinds.Touch(row.Kind);
        _bySize.Add(team);
        Changes.Changed(row.Kind);
        Version++;
    }

    private void Evict(Team team)
    {
        var kind = team.Kinds.Oldest;
        _bySize.Remove(team);
        Remove(team, kind);
        Changes.Evicted(kind);
        if (team.Kinds.Count > 0) _bySize.Add(team);
        else _teams.Remove(team.Name);
    }

    private void Remove(Team team, string kind)
    {
        if (_kinds.Remove(kind, out var old)) team.Factors.Remove(old.Comparisons);
        team.Kinds.Remove(kind);
    }

    private sealed class Team(string name)
    {
        public string Name => name;

        public RecencyList Kinds { get; } = new();

        public ModelFactors Factors { get; } = new();
    }
}
