using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions.Shortest;

/// <summary>A job of a <see cref="TrainingRegion"/> with one GPU for each member, and what became of it.</summary>
internal sealed record Training(string Name, long Steps, int Members = 1)
{
    public string Queue { get; init; } = QueueSettings.DefaultName;

    public int Priority { get; init; } = 50;

    /// <summary>Its true steps a second, by model and members.</summary>
    public Func<string, int, double> Rate { get; init; } = (_, _) => 1;

    /// <summary>A false total that it reports.</summary>
    public long? Total { get; init; }

    public bool Saves { get; init; } = true;

    public Func<TaskTemplate, TaskTemplate> Change { get; init; } = template => template;

    public JobId Id { get; set; }

    public WorkDone Done { get; set; } = WorkDone.None;

    /// <summary>The other region that it was delegated to.</summary>
    public RegionId? SentTo { get; set; }

    public bool HasEnded { get; set; }

    public List<Dispatch> Orders { get; } = [];

    public List<(string Model, int Members)> Starts { get; } = [];

    public bool Runs => Orders.Count > 0;
}
