using System.Globalization;

namespace Lepton.Model;

/// <summary>Where the outputs of a task with <see cref="TaskTemplate.OutputsTo"/> lie.</summary>
internal static class OutputPlaces
{
    public const string Job = "${job}", Task = "${task}", Index = "${index}", Key = "${key}";

    /// <summary>Lepton's own objects lie in this folder below a prefix. No output may be named into it.</summary>
    public const string Hidden = ".lepton/";

    /// <summary>Fills in what all tasks of a group share. Returns null if they publish nothing.</summary>
    public static string? OfGroup(JobId job, TaskTemplate template) => template.OutputsTo?
        .Replace(Job, job.ToString(), StringComparison.Ordinal).Replace(Task, template.Group, StringComparison.Ordinal);

    /// <remarks>The key is filled in last, because it may contain the text of a placeholder.</remarks>
    public static string? Of(JobId job, TaskTemplate template, int indexInGroup, InputRef? input = null)
    {
        var index = (template.FirstIndex + indexInGroup).ToString(CultureInfo.InvariantCulture);
        return OfGroup(job, template)?.Replace(Index, index, StringComparison.Ordinal)
            .Replace(Key, input?.Key ?? Key, StringComparison.Ordinal);
    }

    /// <summary>The prefix of all that the attempts of a task upload.</summary>
    public static ObjectUri Staging(ObjectUri prefix, TaskId task) =>
        prefix.Below(FormattableString.Invariant($"{Hidden}{task.Job}/{task.Index}/"));

    public static ObjectUri Staging(ObjectUri prefix, AttemptId attempt) =>
        Staging(prefix, attempt.Task).Below(FormattableString.Invariant($"{attempt.Number}/"));

    /// <summary>Whether a file's name can be the end of a key, and leads nowhere else.</summary>
    public static bool Takes(ObjectUri prefix, string name) => prefix.Below(name) is { IsPlain: true, IsPrefix: false }
        && !$"/{name}".Contains($"/{Hidden}", StringComparison.Ordinal);
}
