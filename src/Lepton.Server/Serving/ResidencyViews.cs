using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Leaves what a program has written out of the answers of a region outside its job's residency.</summary>
/// <remarks>Messages quote a program in many ways, so they are withheld whole. Causes and exit codes stay.</remarks>
internal static class ResidencyViews
{
    private const string QuotesFailure = nameof(PendingReason.BackingOff);

    public static ImmutableArray<string>? Names(this Residency? residency) =>
        residency is null ? null : [.. residency.Regions.OrEmpty().Select(region => region.Value)];

    public static bool Excludes(this ImmutableArray<string>? allowed, RegionId self) =>
        allowed?.Contains(self.Value) == false;

    /// <summary>Returns a text that may quote the program, or else which regions show it.</summary>
    public static string? Shown(this ImmutableArray<string>? allowed, RegionId self, string? text) =>
        string.IsNullOrEmpty(text) || !allowed.Excludes(self)
            ? text
            : $"The job's residency withholds this text in {self}. Ask {string.Join(" or ", allowed!.Value)}.";

    public static TaskSummary ShownIn(this TaskSummary task, RegionId self) => !task.Residency.Excludes(self)
        ? task
        : task with
        {
            Message = task.Residency.Shown(self, task.Message),
            WorkingFilesNote = task.Residency.Shown(self, task.WorkingFilesNote),
            WorkingFilesLeftOut = task.Residency.Shown(self, task.WorkingFilesLeftOut),
            Evidence = task.Reason == QuotesFailure ? task.Residency.Shown(self, task.Evidence) : task.Evidence,
            Metrics = [],
            NonFiniteMetrics = null,
        };

    public static TaskDetail ShownIn(this TaskDetail task, RegionId self) => !task.Residency.Excludes(self)
        ? task
        : (TaskDetail)ShownIn((TaskSummary)task, self) with
        {
            Attempts =
            [
                .. from attempt in task.Attempts
                   select attempt with { Message = task.Residency.Shown(self, attempt.Message), LogQuote = null },
            ],
        };

    public static FleetEvent ShownIn(this FleetEvent one, RegionId self) =>
        one with { Text = one.Residency.Shown(self, one.Text)! };

    public static JobDetail ShownIn(this JobDetail job, RegionId self, Residency? residency)
    {
        var allowed = residency.Names();
        return !allowed.Excludes(self) ? job : job with
        {
            Message = allowed.Shown(self, job.Message),
            Groups = [.. job.Groups.Select(group => group with { Map = group.Map?.ShownIn(self, residency) })],
            Incidents = job.Incidents is { } incidents
                ? [.. incidents.Select(one => one with { Message = allowed.Shown(self, one.Message)!, LastLines = [] })]
                : null,
        };
    }

    public static MapProgress ShownIn(this MapProgress map, RegionId self, Residency? residency) =>
        map with { FirstError = residency.Names().Shown(self, map.FirstError) };

    public static TaskExplanation ShownIn(this TaskExplanation explained, RegionId self, Residency? residency)
    {
        return explained with
        {
            Evidence = Of(explained.Reason, explained.Evidence),
            Regions = [.. explained.Regions.Select(one => one with { Evidence = Of(one.Reason, one.Evidence) })],
        };

        string Of(string? reason, string text) => reason == QuotesFailure ? residency.Names().Shown(self, text)! : text;
    }
}
