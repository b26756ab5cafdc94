using Lepton.Cli.Settings;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli;

/// <summary>Short names in the place of a job's id: <c>last</c>, and the job's own name.</summary>
internal static class ShortNames
{
    public const string Last = "last";

    /// <summary>
    /// What was typed, with the job's id for a short name of it: <c>last/3</c> is a task of the last job. Whoever asks for
    /// it several times goes on asking for the same job, even if another gets the name meanwhile.
    /// </summary>
    /// <exception cref="LeptonException">No job has this name, or several have.</exception>
    public static async Task<string> IdOf(this CommandContext context, string typed)
    {
        var job = typed.Split('/')[0];
        var rest = typed[job.Length..];
        if (job == Last) job = await FindLast(context);
        else if (IsName(job)) job = (await context.Lepton.GetJobAsync(job, context.Cancel)).Id;
        var namesGroup = !rest.Skip(1).All(char.IsAsciiDigit);
        return namesGroup ? (await context.Lepton.GetTaskAsync(job + rest, context.Cancel)).Id : job + rest;
    }

    /// <summary>The same for a command that takes a job. The only task of a job stands for that job.</summary>
    public static async Task<string> JobOf(this CommandContext context, string typed)
    {
        var id = await context.IdOf(typed);
        if (!id.EndsWith("/0", StringComparison.Ordinal)) return id;
        return await context.Lepton.GetJobAsync(id[..^2], context.Cancel) is { Tasks: 1 } job ? job.Id : id;
    }

    /// <summary>Replaces a name by the id of its newest job. Only commands that change nothing may guess so.</summary>
    public static async Task<string> Newest(this CommandContext context, string typed)
    {
        var name = typed.Split('/')[0];
        if (!IsUsableName(name)) return typed;
        var jobs = await context.Lepton.ListJobsAsync(new JobFilter { Name = name, Limit = 2 }, context.Cancel);
        if (jobs.Items.Where(job => job.Name == name).MaxBy(job => job.SubmittedAt) is not { } newest) return typed;
        if (jobs.Total > 1) context.Print.Note($"the newest of {jobs.Total} jobs named {name}: {newest.Id}");
        foreach (var region in jobs.Missing ?? []) context.Print.Note($"{region.Region} is missing: {region.Why}");
        return newest.Id + typed[name.Length..];
    }

    /// <summary><see cref="IdOf"/> for a command that only reads.</summary>
    public static async Task<string> IdToRead(this CommandContext context, string typed) =>
        await context.IdOf(await context.Newest(typed));

    /// <summary><see cref="JobOf"/> for a command that only reads.</summary>
    public static async Task<string> JobToRead(this CommandContext context, string typed) =>
        await context.JobOf(await context.Newest(typed));

    /// <summary>This user has submitted a job.</summary>
    public static void Submitted(this CommandContext context, string job) =>
        new LastJobs(context.Terminal.Environment).Keep(context.Server, job);

    /// <summary>Whether commands would find a job under this name.</summary>
    public static bool IsUsableName(string name) => name is not (Last or ['-', ..]) && IsName(name)
        && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-');

    /// <summary>Ids are shown in capitals, behind a region and a dot; a start of one may be meant all the same.</summary>
    private static bool IsName(string job) => job.Any(char.IsAsciiLetterLower) && !job.Contains('.', StringComparison.Ordinal);

    /// <summary>The job that was submitted last from here; where the server knows none, the newest that it has.</summary>
    private static async Task<string> FindLast(CommandContext context)
    {
        if (new LastJobs(context.Terminal.Environment).Of(context.Server) is { } kept)
        {
            try
            {
                return (await context.Lepton.GetJobAsync(kept, context.Cancel)).Id;
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.NotFound)
            {
                // Another fleet listens there now, or its record is past retention.
            }
        }

        var jobs = await context.Lepton.ListJobsAsync(new JobFilter(), context.Cancel);
        return jobs.Items.MaxBy(j => j.SubmittedAt)?.Id
            ?? throw LeptonException.Of(ProblemCodes.NotFound, "There is no job yet.", "Submit one: lepton submit FILE");
    }
}
