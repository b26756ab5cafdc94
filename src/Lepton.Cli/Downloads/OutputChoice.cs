using System.IO.Enumeration;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Downloads;

/// <summary>Which outputs of a job are meant, and how it stands with the rest.</summary>
internal sealed record OutputChoice
{
    private const int NamesShown = 10;

    /// <summary>Whole id of the job.</summary>
    public required string Job { get; init; }

    public required string Name { get; init; }

    /// <summary>True when a single task was meant: its files need no folder of their own.</summary>
    public required bool IsOneTask { get; init; }

    public required IReadOnlyList<ChosenOutput> Files { get; init; }

    /// <summary>How many its chosen tasks have, before a pattern chose among them.</summary>
    public required int All { get; init; }

    /// <summary>Chosen tasks that are not over: their outputs come with their end.</summary>
    public required int Unfinished { get; init; }

    /// <summary>Chosen tasks that ended without success and have outputs, which may be incomplete.</summary>
    public required IReadOnlyList<TaskSummary> Unsuccessful { get; init; }

    public required IReadOnlyList<TaskSummary> Tasks { get; init; }

    /// <summary>What was deleted of the job's files, in words.</summary>
    public IReadOnlyList<string> Deleted { get; init; } = [];

    public long Bytes => Files.Sum(f => f.File.SizeBytes);

    /// <param name="id">A job; or a task, written with its index.</param>
    /// <exception cref="UsageException">An index stands beside the id of a task.</exception>
    public static async Task<OutputChoice> Of(
        CommandContext context, string id, TaskNumbers? tasks, IReadOnlyList<string> patterns)
    {
        var one = id.Contains('/', StringComparison.Ordinal) ? id : null;
        if (one is not null && tasks is not null)
        {
            throw new UsageException($"'{id}' names a task, and --task another one.", "Leave one of them out.");
        }

        if (tasks?.Only is { } only) one = $"{id}/{only}";
        var job = await context.Lepton.GetJobAsync(one is null ? id : one.Split('/')[0], context.Cancel);
        var known = job.Groups.Select(group => group.Name).Concat(job.Roles().Select(role => role.Name));
        if (tasks?.Groups.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new UsageException(
                $"--task is '{unknown}', which is not an index or a name of a task of this job.",
                $"For example 3, 0-3,7, or {job.Groups[0].Name}/0.");
        }

        if (job.Tasks == 1 && tasks is null) one ??= $"{job.Id}/0";
        List<TaskSummary> chosen = one is null
            ? await TasksOf(context, job, tasks)
            : [await TaskFiles.WithFiles(context.Lepton, one, context.Time, context.Cancel)];
        var files = chosen.SelectMany(ChosenOutput.AllOf).ToList();
        var meant = patterns.Count == 0 ? files : [.. files.Where(f => patterns.Any(p => IsMeant(p, f)))];
        var writers = meant.Select(file => file.Task).ToHashSet(StringComparer.Ordinal);
        return new OutputChoice
        {
            Job = job.Id,
            Name = job.Name,
            IsOneTask = one is not null,
            Deleted = [.. RetentionWords.Deleted(job, withLogs: false)],
            Files = meant,
            Tasks = chosen,
            Unsuccessful = [.. chosen.Where(t => writers.Contains(t.Id) && !TaskStates.HasSucceeded(t.State))],
            All = files.Count,
            Unfinished = chosen.Count(t => !TaskStates.IsOver(t.State)),
        };
    }

    /// <summary>Its path below the folder of a download.</summary>
    public string PlaceOf(ChosenOutput output) => IsOneTask ? output.File.Name : output.InJob;

    /// <summary>What is to be said of a choice of nothing.</summary>
    public (string Says, string Hint) WhyNothing(IReadOnlyList<string> patterns)
    {
        if (Deleted is [.., var last]) return ($"Job {Job} has no such files: {last}.", "Run the job again.");
        var asked = string.Join(" or ", patterns.Select(p => $"'{p}'"));
        if (All > 0) return ($"No output matches {asked}.", $"`lepton outputs {Job}` lists them all.");
        var whose = IsOneTask ? "The task" : $"Job {Job}";
        return Unfinished > 0
            ? ($"{whose} has no outputs yet.", $"They are available when a task has finished: lepton wait {Job}")
            : ($"{whose} has no outputs.", "Lepton keeps new files of the working folder and of LEPTON_OUTPUT_DIR. "
                + "For checkpoints, use `lepton checkpoints`.");
    }

    public void NoteUnfinished(CommandContext context)
    {
        foreach (var line in Deleted) context.Print.Note(line);
        if (Unfinished > 0) context.Print.Note($"{Words.Count(Unfinished, "task")} not finished: more may come");
        if (Unsuccessful.Count == 0) return;
        var named = Unsuccessful.Take(NamesShown)
            .Select(task => $"{task.NameInJob ?? $"task {ChosenOutput.IndexOf(task)}"} ({task.State})");
        var more = Unsuccessful.Count > NamesShown ? $" and {Unsuccessful.Count - NamesShown} more" : "";
        context.Print.Warn($"files may be incomplete, as these did not succeed: {string.Join(", ", named)}{more}");
    }

    private static async Task<List<TaskSummary>> TasksOf(CommandContext context, JobDetail job, TaskNumbers? tasks)
    {
        var chosen = new List<TaskSummary>();
        await foreach (var task in new JobHandle(context.Lepton, job.Id).TasksAsync(context.Cancel))
        {
            if (tasks?.Has(task) == false) continue;
            chosen.Add(task.HasAllFiles()
                ? task
                : await TaskFiles.WithFiles(context.Lepton, task.Id, context.Time, context.Cancel));
        }

        return chosen;
    }

    /// <summary>By the name, or by the one that it has among those of all tasks.</summary>
    private static bool IsMeant(string pattern, ChosenOutput output) =>
        Matches(pattern, output.File.Name) || Matches(pattern, output.InJob)
        || (output.TaskName is { } task && Matches(pattern, $"{task}/{output.File.Name}"));

    /// <summary>A star stands for anything, folders too; a folder for all that is in it.</summary>
    private static bool Matches(string pattern, string name) =>
        FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false)
        || name.StartsWith(pattern.TrimEnd('/') + '/', StringComparison.Ordinal);
}
