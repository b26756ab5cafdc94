namespace Lepton.Scheduling.Estimation;

/// <summary>One kind of job runs e^<paramref name="LogGain"/> times as fast on a model as on another.</summary>
internal readonly record struct ModelComparison(string Model, string Other, double LogGain, double Weight);

/// <summary>The speed of each model over all jobs of a team: a least-squares fit of log rate = kind + model.</summary>
/// <remarks>Only sums by pair of models are kept, so the cost does not depend on the number of kinds.</remarks>
internal sealed class ModelFactors
{
    private const int MostSweeps = 100;
    private const double Negligible = 1e-6;

    private readonly Dictionary<string, Entry> _models = new(StringComparer.OrdinalIgnoreCase);
    private bool _isFitted = true;

    public void Add(ModelComparison[] comparisons) => Count(comparisons, 1);

    public void Remove(ModelComparison[] comparisons) => Count(comparisons, -1);

    /// <summary>1 is average; null if no job has compared the model with another.</summary>
    public double? Of(string model) => Find(model)?.Factor;

    /// <summary>Null if no chain of comparisons connects the two.</summary>
    public double? Ratio(string model, string other) =>
        Find(model) is { } a && Find(other) is { } b && a.Component == b.Component ? a.Factor / b.Factor : null;

    private static void Fit(Entry first)
    {
        var component = first.Component = [first];
        for (var i = 0; i < component.Count; i++)
        {
            foreach (var other in component[i].Pairs.Keys.Where(other => other.Component is null))
            {
                other.Component = component;
                component.Add(other);
            }
        }

        for (var (sweep, change) = (0, 1.0); sweep < MostSweeps && change > Negligible; sweep++)
        {
            change = component.Max(model => model.Relax());
        }

        var mean = component.Average(model => model.Log);
        foreach (var model in component) model.Factor = Math.Exp(model.Log - mean);
    }

    private void Count(ModelComparison[] comparisons, int sign)
    {
        foreach (var one in comparisons)
        {
            var (pairs, other) = (EntryOf(one.Model).Pairs, EntryOf(one.Other));
            var (kinds, weight, gain) = pairs.GetValueOrDefault(other);
            if (kinds + sign == 0) pairs.Remove(other);
            else pairs[other] = (kinds + sign, weight + (sign * one.Weight), gain + (sign * one.Weight * one.LogGain));
            _isFitted = false;
        }
    }

    private Entry EntryOf(string model) => _models.GetValueOrDefault(model) ?? (_models[model] = new Entry());

    private Entry? Find(string model)
    {
        if (_isFitted) return _models.GetValueOrDefault(model);
        foreach (var (name, entry) in _models)
        {
            (entry.Component, entry.Log) = (null, 0);
            if (entry.Pairs.Count == 0) _models.Remove(name);
        }

        foreach (var entry in _models.Values.Where(entry => entry.Component is null)) Fit(entry);
        _isFitted = true;
        return _models.GetValueOrDefault(model);
    }

    private sealed class Entry
    {
        public Dictionary<Entry, (int Kinds, double Weight, double Gain)> Pairs { get; } = [];

        /// <summary>The models that comparisons connect with this one.</summary>
        public List<Entry>? Component { get; set; }

        public double Log { get; set; }

        public double Factor { get; set; }

        /// <summary>Takes one Gauss-Seidel step and returns its size.</summary>
        public double Relax()
        {
            var (sum, weight, before) = (0.0, 0.0, Log);
            foreach (var (other, pair) in Pairs)
            {
                sum += pair.Gain + (pair.Weight * other.Log);
                weight += pair.Weight;
            }

            Log = sum / weight;
            return Math.Abs(Log - before);
        }
    }
}
