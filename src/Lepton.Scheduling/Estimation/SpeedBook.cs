using Lepton.Model;

namespace Lepton.Scheduling.Estimation;

/// <summary>Measured rates by kind of job, model, nodes and width.</summary>
/// <remarks>A kind is a <see cref="RunTimeKey.Class"/>, so it begins with its team.</remarks>
internal sealed class SpeedBook
{
    /// <summary>Between measurements, rate ~ width^0.8 × nodes^-0.15.</summary>
    private const double WidthExponent = 0.8, NodesExponent = -0.15;

    /// <summary>A new run has at least the weight of one in so many, so that a changed program is relearned.</summary>
    private const int Memory = 8;

    private readonly Dictionary<string, Team> _teams = new(StringComparer.Ordinal);

    /// <summary>Grows whenever a prediction may have changed.</summary>
    public long Version { get; private set; }

    /// <summary>The assumed effect of width and nodes on a rate.</summary>
    public static double Scaling(Allocation on) => Math.Exp(LogScaling(on));

    /// <param name="replaces">The rate that the same run has reported before.</param>
    public void Learn(string kind, Allocation on, double rate, TimeSpan? startup, double? replaces = null)
    {
        if (!double.IsNormal(rate) || rate < 0) return;
        var team = TeamOf(kind) ?? (_teams[TeamName(kind).ToString()] = new Team());
        if (!team.Kinds.TryGetValue(kind, out var known)) team.Kinds[kind] = known = new Kind();
        var same = known.Rates.Find(one => one.On == on);
        if (same is null) known.Rates.Add(same = new Measurement(on));
        var before = replaces is > 0 && same.Runs > 0 ? Math.Log(replaces.Value) : (double?)null;
        if (before is null) same.Runs++;
        same.LogRate += (Math.Log(rate) - (before ?? same.LogRate)) / Math.Min(Memory, same.Runs);
        known.Startup = startup ?? known.Startup;
        if (known.ComparesModels) team.Fit();
        Version++;
    }

    /// <summary>Predicts from the nearest measurement; null if the kind has none.</summary>
    public SpeedEstimate? Predict(string kind, Allocation on)
    {
        if (TeamOf(kind) is not { } team || !team.Kinds.TryGetValue(kind, out var known)) return null;
        var (nearest, least, runs) = (known.Rates[0], double.MaxValue, 0);
        var (width, nodes) = (Math.Log(on.Width), Math.Log(on.Nodes));
        foreach (var one in known.Rates)
        {
            var isSame = one.On.Model == on.Model;
            var distance = (isSame ? 0 : 100) + Math.Abs(one.LogWidth - width) + Math.Abs(one.LogNodes - nodes);
            if (distance < least) (nearest, least) = (one, distance);
            if (isSame) runs += one.Runs;
        }

        var rate = Math.Exp(team.Level(nearest) + team.LogFactors.GetValueOrDefault(on.Model) + LogScaling(on));
        if (width > nearest.LogWidth) rate *= Math.Exp((width - nearest.LogWidth) * known.ShortfallAt(nearest));
        var isInferred = team.LogFactors.ContainsKey(on.Model) && team.LogFactors.ContainsKey(nearest.On.Model);
        return new(rate, runs > 0 ? SpeedBasis.Measured : isInferred ? SpeedBasis.Inferred : SpeedBasis.Unknown, runs);
    }

    /// <summary>The speed of a model over all jobs of the kind's team; null if no job has compared it.</summary>
    public double? Factor(string kind, string model) =>
        TeamOf(kind)?.LogFactors.TryGetValue(model, out var factor) == true ? Math.Exp(factor) : null;

    /// <summary>The newest time to the first step.</summary>
    public TimeSpan? Startup(string kind) => TeamOf(kind)?.Kinds.GetValueOrDefault(kind)?.Startup;

    private static double LogScaling(Allocation on) =>
        (WidthExponent * Math.Log(on.Width)) + (NodesExponent * Math.Log(on.Nodes));

    private static ReadOnlySpan<char> TeamName(string kind) => kind.AsSpan(0, Math.Max(0, kind.AsSpan().IndexOf('/')));

    private Team? TeamOf(string kind) =>
        _teams.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(TeamName(kind), out var team) ? team : null;

    private sealed class Measurement(Allocation on)
    {
        public Allocation On { get; } = on;

        public double LogWidth { get; } = Math.Log(on.Width);

        public double LogNodes { get; } = Math.Log(on.Nodes);

        public int Runs { get; set; }

        public double LogRate { get; set; }
    }

    private sealed class Kind
    {
        public List<Measurement> Rates { get; } = [];

        public TimeSpan? Startup { get; set; }

        public bool ComparesModels => Rates.Exists(one => one.On.Model != Rates[0].On.Model);

        /// <summary>The measured exponent of width up to a measurement, less the assumed one; at most 0.</summary>
        public double ShortfallAt(Measurement wide)
        {
            Measurement? narrow = null;
            foreach (var one in Rates)
            {
                if (one.On.Model != wide.On.Model || one.On.Width * 2 > wide.On.Width) continue;
                if (narrow is null || one.On.Width > narrow.On.Width) narrow = one;
            }

            if (narrow is null) return 0;
            var gain = wide.LogRate - LogScaling(wide.On) - narrow.LogRate + LogScaling(narrow.On);
            return Math.Clamp(gain / (wide.LogWidth - narrow.LogWidth), -WidthExponent, 0);
        }
    }

    /// <summary>Each team has its own factors, so false reports mislead no other team.</summary>
    private sealed class Team
    {
        public Dictionary<string, Kind> Kinds { get; } = new(StringComparer.Ordinal);

        public Dictionary<string, double> LogFactors { get; } = new(StringComparer.Ordinal);

        public double Level(Measurement one) =>
            one.LogRate - LogScaling(one.On) - LogFactors.GetValueOrDefault(one.On.Model);

        /// <summary>Takes one step of a least-squares fit of log rate = kind + model + scaling.</summary>
        public void Fit()
        {
            var errors = from kind in Kinds.Values
                         where kind.ComparesModels
                         let level = kind.Rates.Average(Level)
                         from one in kind.Rates
                         group Level(one) - level by one.On.Model;
            foreach (var model in errors.ToList())
            {
                LogFactors[model.Key] = LogFactors.GetValueOrDefault(model.Key) + model.Average();
            }
        }
    }
}
