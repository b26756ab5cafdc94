using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Hosting;

/// <summary>
/// When running work moves to another region; all may be left out. What the leading region says counts for plans, what
/// the owner says for its work.
/// </summary>
public sealed record RegionRebalancing
{
    private static readonly IReadOnlyList<string> Modes = ["off", "propose", "automatic"];
    private static readonly RebalancingSettings s_defaults = new();

    /// <summary>
    /// <c>off</c>: no plans; <c>propose</c>: a person has them carried out; <c>automatic</c>. Default propose.
    /// </summary>
    public string Mode { get; init; } = "propose";

    /// <summary>Pause between looks that nobody asked for. Default 5m; 10s to 1d.</summary>
    public TimeSpan Every { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>What a move must gain, as a multiple of what it costs. Default 2; 1 to 100.</summary>
    public decimal Margin { get; init; } = 2;

    /// <summary>Time that a plan must gain to be carried out by itself. Default 30m; 0s to 365d.</summary>
    public TimeSpan Threshold { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>Tasks and gangs that move in an hour. Default 100; 1 to 100,000.</summary>
    public int MovesPerHour { get; init; } = 100;

    /// <summary>Times that a job is moved in a day. Default 3; 1 to 1,000.</summary>
    public int MovesPerJob { get; init; } = 3;

    /// <summary>What has run shorter than this, since it began or was moved, stays. Default 10m; 0s to 7d.</summary>
    public TimeSpan MinimumRun { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>What is expected to end within this time stays. Default 15m; 0s to 7d.</summary>
    public TimeSpan NearlyDone { get; init; } = TimeSpan.FromMinutes(15);

    /// <summary>
    /// The same for moves to other nodes of this region. <c>off</c>; <c>propose</c>: only says what would help;
    /// <c>automatic</c>. Default propose.
    /// </summary>
    public string Within { get; init; } = "propose";

    /// <summary>The weight of each pool's (utilisation − target)². Default 1m; 0s to 365d.</summary>
    /// <remarks>Unset fields are null, so that the section's stored text stays that of 0.2.0.</remarks>
    public TimeSpan? Lambda { get; init; }

    /// <summary>The share of each pool that plans aim to keep busy. Default 0.85; 0 to 1.</summary>
    public decimal? TargetUtilisation { get; init; }

    public RebalancingSettings ToSettings() => new()
    {
        Mode = ModeOf(Mode),
        Within = ModeOf(Within),
        Every = Every,
        Margin = (double)Margin,
        Threshold = Threshold,
        MovesPerHour = MovesPerHour,
        MovesPerJob = MovesPerJob,
        MinimumRun = MinimumRun,
        NearlyDone = NearlyDone,
        Lambda = Lambda ?? s_defaults.Lambda,
        TargetUtilisation = (double?)TargetUtilisation ?? s_defaults.TargetUtilisation,
    };

    internal static RegionRebalancing Read(SettingsMap map)
    {
        var usual = new RegionRebalancing();
        var read = new RegionRebalancing
        {
            Mode = map.Text("mode") ?? usual.Mode,
            Every = map.Time("every") ?? usual.Every,
            Margin = map.Number("margin") ?? usual.Margin,
            Threshold = map.Time("threshold") ?? usual.Threshold,
            MovesPerHour = map.Whole("movesPerHour") ?? usual.MovesPerHour,
            MovesPerJob = map.Whole("movesPerJob") ?? usual.MovesPerJob,
            MinimumRun = map.Time("minimumRun") ?? usual.MinimumRun,
            NearlyDone = map.Time("nearlyDone") ?? usual.NearlyDone,
            Within = map.Text("within") ?? usual.Within,
            Lambda = map.Time("lambda"),
            TargetUtilisation = map.Number("targetUtilisation"),
        };
        map.Done();
        return read;
    }

    internal void Check(RegionConfigurationValidator.Found errors)
    {
        errors.Check(Modes.Contains(Mode), "rebalancing.mode", Mode, $"one of {string.Join(", ", Modes)}");
        errors.Check(Modes.Contains(Within), "rebalancing.within", Within, $"one of {string.Join(", ", Modes)}");
        errors.Range(Every, TimeSpan.FromSeconds(10), TimeSpan.FromDays(1), "rebalancing.every");
        errors.Check(Margin is >= 1 and <= 100, "rebalancing.margin", Margin, "1 to 100");
        errors.Range(Threshold, TimeSpan.Zero, TimeSpan.FromDays(365), "rebalancing.threshold");
        errors.Check(MovesPerHour is >= 1 and <= 100_000, "rebalancing.movesPerHour", MovesPerHour, "1 to 100,000");
        errors.Check(MovesPerJob is >= 1 and <= 1_000, "rebalancing.movesPerJob", MovesPerJob, "1 to 1,000");
        errors.Range(MinimumRun, TimeSpan.Zero, TimeSpan.FromDays(7), "rebalancing.minimumRun");
        errors.Range(NearlyDone, TimeSpan.Zero, TimeSpan.FromDays(7), "rebalancing.nearlyDone");
        errors.Range(Lambda ?? TimeSpan.Zero, TimeSpan.Zero, TimeSpan.FromDays(365), "rebalancing.lambda");
        var target = TargetUtilisation ?? 0;
        errors.Check(target is >= 0 and <= 1, "rebalancing.targetUtilisation", target, "0 to 1, such as 0.85");
    }

    private static RebalancingMode ModeOf(string name) => name switch
    {
        "off" => RebalancingMode.Off,
        "automatic" => RebalancingMode.Automatic,
        _ => RebalancingMode.Propose,
    };
}
