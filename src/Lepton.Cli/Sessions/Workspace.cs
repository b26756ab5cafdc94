using System.Text.Json;
using Lepton.Cli.Running;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Specs;

namespace Lepton.Cli.Sessions;

/// <summary>The jobs of <c>lepton dev</c> under one name. Each continues with the files of the one before.</summary>
internal sealed class Workspace(CommandContext context, string name)
{
    public const string Label = "lepton.dev/workspace";

    private const string IdleSeconds = "WORKSPACE_IDLE_SECONDS";

    private const string EditorMemory = "2GiB";

    private const string NoPython = "A workspace needs python3. Install it in the image, or on the node.";

    /// <summary>A workspace that nobody could enter fails at once, and frees its devices.</summary>
    public static string Script => $$"""
        command -v python3 >/dev/null || { echo '{{NoPython}}' >&2; exit 127; }
        /bin/sh -c {{ShellWord.Quoted(SshServer.Script)}} sh check || exit
        {{Launchers.Python("workspace.py")}}
        """;

    /// <summary>Returns the job that has not ended, else the newest one, else null.</summary>
    /// <param name="needsAllRegions">Whether to refuse if only an unreachable region might have a job.</param>
    public async Task<JobSummary?> Find(bool needsAllRegions)
    {
        var found = await Jobs();
        var job = found.Items.MaxBy(one => (one.EndedAt is null, one.SubmittedAt));

        // A workspace is continued in the region that owns it, so no other region has newer files of it.
        if (!needsAllRegions || job is not null || found.Missing is not [var silent, ..]) return job;
        throw LeptonException.Of(
            ProblemCodes.RegionUnreachable,
            $"Region {silent.Region} does not answer, and may have the newest files of {name}.",
            "Try again when it is back, or start without earlier files: add --new.");
    }

    /// <summary>If two commands create it at the same time, both end all jobs but the newest.</summary>
    public async Task<string> Create(RunAsked asked, TimeSpan? idle, string[] changes)
    {
        asked = asked with
        {
            Name = name,
            Memory = asked is { Memory: null, Gpus: null, WholeNode: false } ? EditorMemory : asked.Memory,
            Labels = [.. asked.Labels, $"{Label}={await Team()}"],
            Env = [.. asked.Env, Launchers.IdleVariable(IdleSeconds, idle)],
        };
        var own = await Launchers.Submit(context, asked, changes);
        var live = (await Jobs()).Items.Where(job => job.EndedAt is null).OrderByDescending(job => job.SubmittedAt)
            .ThenBy(job => job.Id, StringComparer.Ordinal).Select(job => job.Id).DefaultIfEmpty(own).ToList();
        foreach (var job in live.Skip(1))
        {
            try
            {
                await context.Lepton.CancelJobAsync(job, new() { Reason = $"{live[0]} is {name}." }, context.Cancel);
            }
            catch (LeptonException ended) when (ended.Code == ProblemCodes.AlreadyEnded)
            {
                // The other command was faster.
            }
        }

        return live[0];
    }

    public async Task<string> Continue(string ended, TimeSpan? idle, string[] changes)
    {
        if (idle is not null) changes = [$"run.env.{Launchers.IdleVariable(IdleSeconds, idle)}", .. changes];

        // The launcher decides which files are kept, so each start gets today's.
        var spec = (await context.Lepton.GetJobAsync(ended, context.Cancel)).Spec;
        if (SpecReader.Read(spec, SpecFormat.Detect, SpecContext.None).Document?.Run?.Script != Script)
        {
            changes = [$"run.script=\"{JsonEncodedText.Encode(Script)}\"", .. changes];
        }

        // Under this key, two commands at the same time start one job.
        var options = new RetryOptions { Resume = true, Changes = [.. changes], IdempotencyKey = $"dev-{ended}" };
        var accepted = await Submitting.Judged(() => context.Lepton.RetryJobAsync(ended, options, context.Cancel));
        context.Submitted(accepted.Job);
        context.Print.Note($"{accepted.Job} accepted  {name}");
        var task = await context.Lepton.GetTaskAsync(ended, context.Cancel);
        if (task.WorkingFiles is { IsDefaultOrEmpty: false })
        {
            context.Print.Warn($"it lacks files that {ended} could not save in time: lepton download {ended}");
        }
        else if (!WarnOfLostNode(ended, task.Attempts.LastOrDefault()))
        {
            context.Print.Note(
                accepted.Resumed > 0 ? $"  It has the files of {ended}." : $"  {ended} has left no files.");
        }

        if (context.Print.ForPeople) await LeftOutFiles.Tell(context, task);
        return accepted.Job;
    }

    /// <summary>Returns the task once ssh can enter it, or once it has ended.</summary>
    public async Task<TaskDetail> Ready(string job)
    {
        for (var refusals = 1; ; await Task.Delay(TimeSpan.FromSeconds(1), context.Time, context.Cancel))
        {
            var sessions = await TaskSessions.Find(context, job);
            try
            {
                if (!TaskStates.IsOver(sessions.Task.State)) await new SshServer(context, sessions).User();
                if (sessions.Task.Attempts is [.., var before, _]) WarnOfLostNode(job, before);
                return sessions.Task;
            }
            catch (LeptonException refused) when (refused.Problem.Status is 409 or 503)
            {
                // A task that has just failed refuses too, and its end says more.
                if (++refusals == 10) context.Print.Warn($"{refused.Message} {refused.Problem.Hint}");
            }
        }
    }

    private bool WarnOfLostNode(string job, TaskAttempt? before)
    {
        if (before is not { End: "LeaseExpired" or "NodeLost", Node: { } node }) return false;
        context.Print.Warn($"it may lack the last changes, because {node} stopped answering. "
            + $"What that node sends later is listed by: lepton status {job}, lepton checkpoints {job}");
        return true;
    }

    private async Task<Page<JobSummary>> Jobs()
    {
        var filter = new JobFilter { Name = name };
        filter = filter with { Labels = filter.Labels.Add(Label, await Team()) };
        return await context.Lepton.ListJobsAsync(filter, context.Cancel);
    }

    /// <summary>The label names the team, because an operator also sees the jobs of other teams.</summary>
    private async Task<string> Team() => (await context.Lepton.WhoAmIAsync(context.Cancel)).Team;
}
