using Lepton.Model;

namespace Lepton.Specs;

/// <summary>Each task of a job publishes its outputs under a prefix of its own.</summary>
internal static class OutputsToCheck
{
    private const string Example = "For example s3://results/${job}/${index}/.";

    /// <summary>A prefix may be written without its last slash.</summary>
    public static string? PrefixOf(WorkDocument work) => work.OutputsTo is { } text ? text.TrimEnd('/') + "/" : null;

    public static void Run(IEnumerable<PlannedTask> tasks, SplitScope scope)
    {
        var taken = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var task in tasks)
        {
            if (PrefixOf(task.Work) is not { } prefix) continue;
            var own = prefix.Replace(OutputPlaces.Task, task.Name, StringComparison.Ordinal);
            if (Fault(task, own) is var (what, hint))
            {
                scope.Add(task.Path.Field("outputsTo"), what, hint);
            }
            else if (!taken.TryAdd(own, task.Name))
            {
                scope.Add(task.Path.Field("outputsTo"), $"is that of task {taken[own]} as well.", "Add ${task}/.");
            }
        }
    }

    private static (string What, string Hint)? Fault(PlannedTask task, string prefix)
    {
        var bare = prefix.Replace(OutputPlaces.Job, "+", StringComparison.Ordinal)
            .Replace(OutputPlaces.Index, "+", StringComparison.Ordinal);
        if (task.Inputs is not null) bare = bare.Replace(OutputPlaces.Key, "+", StringComparison.Ordinal);
        if (bare.Contains("${", StringComparison.Ordinal))
        {
            return ("takes no placeholders but ${job}, ${task}, ${index} and, in a split by inputs, ${key}.", Example);
        }

        if (ObjectUri.Parse(bare) is not { Kind: not StoreKind.Https, IsPlain: true }
            || bare.Contains("/" + OutputPlaces.Hidden, StringComparison.Ordinal))
        {
            return ("is not a plain prefix in an s3:// or az:// store.", Example);
        }

        if (task.Sweep?.Map is not null) return null;
        if (task.Work.Outputs is not { Count: > 0 }) return ("has no outputs to take.", "List them under outputs.");
        var sharing = prefix.Contains(OutputPlaces.Index, StringComparison.Ordinal) ? 1
            : !prefix.Contains(OutputPlaces.Key, StringComparison.Ordinal) ? task.Count
            : task.Combinations * task.Inputs!.Where(input => !StoreInputs.IsPrefix(input))
                .CountBy(SplitFilter.KeyOf).Select(key => key.Value).DefaultIfEmpty(1).Max();
        return sharing > 1
            ? ($"is one prefix for {Words.Number(sharing)} tasks, whose files would collide.", "Add ${index}/.")
            : null;
    }
}
