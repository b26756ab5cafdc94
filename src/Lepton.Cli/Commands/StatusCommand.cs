using System.CommandLine;
using Lepton.Cli.Comparing;
using Lepton.Cli.Maps;
using Lepton.Cli.Output;
using Lepton.Cli.Sessions;
using Lepton.Cli.Waiting;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton status [ID] [--watch]</c>: one job or task, or, without an id, the fleet and what is alive in it.</summary>
internal static class StatusCommand
{
    private const int OutputsShown = 50;
    private const int WaitingShown = 10;
    private const int LiveJobsShown = 20;

    public static Command Create(Runner runner)
    {
        var id = new Argument<string?>("id") { Description = "Job or task; without one: the fleet.", Arity = ArgumentArity.ZeroOrOne, HelpName = "ID" };
        var watch = new Option<bool>("--watch", "-w")
        {
            Description = "Watch until it has finished, and print what changes.",
        };
        var goodput = new Option<bool>("--goodput") { Description = "Show only how it has spent its time." };
        var command = new Command("status", "Show a job, a task or the fleet.") { id, watch, goodput };
        var users = new UserOptions();
        users.AddTo(command);
        runner.Bind(command, (parsed, context) => (parsed.GetValue(id), parsed.GetValue(watch)) switch
        {
            ({ }, _) when users.AreGiven(parsed) => throw new UsageException(
                "--mine and --user filter the jobs of the fleet, so they take no id.", "Use `lepton status --mine`."),
            ({ } text, false) when parsed.GetValue(goodput) => Goodput(context, text),
            _ when parsed.GetValue(goodput) => throw new UsageException(
                "--goodput needs the id of a job or task, and cannot watch.", "Use `lepton status ID --goodput`."),
            (null, false) => Fleet(context, users, parsed),
            (null, true) =>
                throw new UsageException("--watch needs the id of a job or task.", "Use `lepton status ID --watch`."),
            ({ } text, var on) => One(context, text, on),
        });
        return command;
    }

    private static async Task<int> Goodput(CommandContext context, string typed)
    {
        var id = await context.IdToRead(typed);
        var isTask = id.Contains('/', StringComparison.Ordinal);
        var task = isTask ? await context.Lepton.GetTaskAsync(id, context.Cancel) : null;
        var goodput = await context.Lepton.GetGoodputAsync(task?.Job ?? id, task?.Index, context.Cancel);
        context.Print.Data(goodput, LeptonJson.Default.JobGoodput, g => [g.Job], g => GoodputLines.Show(context, g));
        return ExitCodes.Done;
    }

    private static async Task<int> One(CommandContext context, string typed, bool watch)
    {
        var id = await context.IdToRead(typed);
        return await (id.Contains('/', StringComparison.Ordinal) ? Task(context, id, watch) : Job(context, id, watch));
    }

    private static async Task<int> Task(CommandContext context, string id, bool watch)
    {
        var task = watch ? await JobWait.Task(context, id) : await context.Lepton.GetTaskAsync(id, context.Cancel);
        context.Print.Data(task, LeptonJson.Default.TaskDetail, t => [t.Id], t => Show(context, t));
        if (!context.Print.ForPeople) return ExitCodes.Done;
        await Preemptors.Show(context, task);
        await LeftOutFiles.Tell(context, task);
        if (task.LastHeardAt is null) await GoodputLines.Append(context, task.Job, task.Index);
        if (task.LastHeardAt is null) await QuoteWords.Append(context, task.Job);
        return ExitCodes.Done;
    }

    private static async Task<int> Job(CommandContext context, string id, bool watch)
    {
        var job = watch ? await JobWait.Job(context, id) : await context.Lepton.GetJobAsync(id, context.Cancel);
        if (!context.Print.ForPeople)
        {
            context.Print.Data(job, LeptonJson.Default.JobDetail, j => [j.Id], _ => { });
        }
        else if (job.Tasks == 1 && !job.HasMap())
        {
            var task = await context.Lepton.GetTaskAsync($"{job.Id}/0", context.Cancel);
            Show(context, task);
            await Preemptors.Show(context, task);
            await LeftOutFiles.Tell(context, task);
        }
        else
        {
            await Show(context, job);
        }

        if (!context.Print.ForPeople) return ExitCodes.Done;
        if (new SpecSettings(job).Command() is { } command) context.Print.Line($"command: {command}");
        if (job.LastHeardAt is null) await GoodputLines.Append(context, job.Id);
        QuoteWords.Show(context.Print, job);
        await ShowDurability(context, job);
        JobEndView.Show(context, job);
        return ExitCodes.Done;
    }

    /// <summary>In a fleet without buddies every job is plain, which is not worth a line.</summary>
    private static async Task ShowDurability(CommandContext context, JobDetail job)
    {
        var (home, holdings) = (job.Id.Split('.')[0], await context.Lepton.Holdings(context.Cancel));
        if (job.Durability != "buddy")
        {
            if (holdings.Count > 0) context.Print.Line($"durability: region; in one region only ({home})");
        }
        else if (holdings.FirstOrDefault(holding => holding.Home == home) is { } held)
        {
            var behind = HoldingWords.Behind(held) is { } words ? $" (behind: {words})" : "";
            context.Print.Line($"durability: buddy; {HoldingWords.Place(held)}{behind}");
        }
    }

    private static void Show(CommandContext context, TaskDetail task)
    {
        var age = task.EndedAt is { } end ? $"took {Words.Span(end - task.SubmittedAt)}" : $"submitted {Words.Span(context.Now - task.SubmittedAt)} ago";
        context.Print.Line(
            $"{JobWait.Progress(task)}  ({Words.Name(Words.WholeName(task))}, {age}, "
            + $"requests {Words.Asked(task.Demand)})");
        ShowUser(context, task.User);
        if (task.Parameters is { IsEmpty: false } parameters) context.Print.Line($"with {string.Join(", ", parameters.Select(p => $"{p.Key}={p.Value}"))}");
        Heard(context, task.LastHeardAt);
        ShowProgress(context, task.Progress, hasEnded: task.EndedAt is not null);
        ShowDevices(context, task);
        if (task.EndedAt is null) ShowSize(context, task.Group, task.Elastic);
        if (task.TakenFrom is { } from) context.Print.Line($"reused: it ran as {from}");
        if (task.Attempts.Length > 0) context.Print.Table(Grids.Of(task.Attempts, context.Now));
        foreach (var a in task.Attempts) ShowCheckpoints(context, a);
        foreach (var m in task.Metrics)
        {
            context.Print.Line(m.Name switch
            {
                "host.cpu" => FormattableString.Invariant($"{m.Name} = {m.Value:0.##} cpus"),
                "host.memory" when m.Value is >= 0 and < 1e18 => $"{m.Name} = {Words.Bytes((long)m.Value)}",
                var name when context.Terminal.IsTerminal && name.Split('.') is ["device", var n, "busy"] =>
                    FormattableString.Invariant($"device {n}: {m.Value:0}% busy"),
                var name when context.Terminal.IsTerminal && name.Split('.') is ["device", var n, "memory"] =>
                    FormattableString.Invariant($"device {n}: {m.Value:0.#}% of the task's memory in use"),
                _ when context.Terminal.IsTerminal && m.Step == 0 =>
                    FormattableString.Invariant($"{m.Name} = {m.Value:0.######}"),
                _ => FormattableString.Invariant($"{m.Name} = {m.Value:0.######} (step {m.Step})"),
            });
        }

        foreach (var m in task.NonFiniteMetrics ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            context.Print.Line($"{m.Key} = {m.Value} (not finite)");
        }

        foreach (var a in task.Artifacts.Where(file => file.Lists is null).Take(OutputsShown))
        {
            context.Print.Line($"{a.Name}  {Words.Bytes(a.SizeBytes)}  {a.Region}  sha256:{a.Sha256}");
        }

        if (task.Artifacts.Length > OutputsShown || !task.HasAllFiles())
        {
            context.Print.Line($"and more files; all: lepton outputs {task.Id}");
        }

        WorkingFileWords.Show(context, [task]);
        if (task.PublishedTo is { } prefix) context.Print.Line($"outputs are in {prefix}");
        if (task.PublishFailure is { } failure) context.Print.Line($"outputs were not published: {failure}");
        if (task.State == "Pending") context.Print.Note($"why: lepton explain {task.Id}");
    }

    private static void ShowUser(CommandContext context, string? user)
    {
        if (Words.IsUser(user)) context.Print.Line($"user: {user}");
    }

    private static void ShowProgress(CommandContext context, WorkProgress? progress, bool hasEnded)
    {
        if (progress is null) return;
        var line = ProgressWords.Line(progress, context.Now, hasEnded);
        if (line.Length > 0) context.Print.Line($"progress: {line}");
        if (progress.CheckpointTransfer is { } transfer) context.Print.Line(ProgressWords.Line(transfer));
        if (progress.UploadWaits is { } why) context.Print.Line($"upload waits: {why}");
    }

    private static void ShowDevices(CommandContext context, TaskDetail task)
    {
        if (DeviceGrid.Computing(task.Devices) is not { } computing) return;
        context.Print.Line($"devices: {computing}{(task.Devices!.Computing is null ? "" : task.Devices.Granted == 1 ? " computes" : " compute")}");
        if (task.Devices is { Computing: 0, IdleSince: { } since })
        {
            context.Print.Note($"no kernel ran for {Words.Span(context.Now - since)}: lepton explain {task.Id}");
        }
    }

    /// <summary>"sweep: 4 run at a time, of 2 to 8 (no room is free)".</summary>
    private static void ShowSize(CommandContext context, string group, ElasticState? elastic)
    {
        if (elastic is not { Size: { } size }) return;
        var why = elastic.Why is { } said ? $" ({said})" : "";
        context.Print.Line($"{group}: {size} {(size == 1 ? "runs" : "run")} at a time, of {elastic.Min} to {elastic.Max}{why}");
    }

    private static void Heard(CommandContext context, DateTimeOffset? at)
    {
        if (at is { } then) context.Print.Note($"its region does not answer: this was known {Words.Span(context.Now - then)} ago");
    }

    private static void ShowCheckpoints(CommandContext context, TaskAttempt attempt)
    {
        var began = attempt switch
        {
            { CheckpointRead: false } => "did not read",
            { StartedOver: true } => "did not resume from",
            { CheckpointRead: true } => "resumed from",
            _ => "was given",
        };
        var isUnknown = attempt is { CheckpointRead: null, StartedOver: null, StartedAt: not null }
            and not { EndedAt: null, Checkpoint: null };
        var doubt = isUnknown ? "; Lepton cannot tell whether it has resumed" : "";
        if (attempt.RestoredFrom is { } from)
            context.Print.Line($"attempt {attempt.Number} {began} {Words.Of(from, context.Now)}{doubt}");
        if (attempt.PausedSeconds is { } seconds)
        {
            var time = Words.Span(TimeSpan.FromSeconds(seconds));
            context.Print.Line($"attempt {attempt.Number} was paused for {time} while a region was silent");
        }

        if (attempt is { EndedAt: null, Checkpoint: { } newest })
            context.Print.Line($"attempt {attempt.Number} is saved: {Words.Of(newest, context.Now)}");
    }

    private static async Task Show(CommandContext context, JobDetail job)
    {
        var age = job.EndedAt is { } end ? $"took {Words.Span(end - job.SubmittedAt)}" : $"submitted {Words.Span(context.Now - job.SubmittedAt)} ago";
        context.Print.Line($"{JobWait.Progress(job)}{(job.HasMap() ? "\n" : "  ")}({job.Name}, {age})");
        ShowUser(context, job.User);
        Heard(context, job.LastHeardAt);
        var counts = job.LastHeardAt is null ? await Watch.Count(context, job.Id, context.Cancel) : null;
        var whose = !job.HasMap() ? "" : job.Groups.Length == 1 ? "workers: " : "tasks and workers: ";
        if (counts is { Retried: > 0 } || (counts is not null && job.EndedAt is null))
            context.Print.Line(whose + Watch.Said([job.HasMap() ? counts with { SecondsLeft = null } : counts]));
        if (job.Progress is { Step: not null } or { UploadWaits: not null })
            ShowProgress(context, job.Progress, hasEnded: false);
        else if (job.Progress?.CheckpointTransfer is { } transfer) context.Print.Line(ProgressWords.Line(transfer));
        if (job.RetryOf is { } earlier) context.Print.Line($"runs {earlier} again");
        if (job.Groups.Any(g => g.Map is null)) context.Print.Table(Grids.Of(job.Groups.Where(g => g.Map is null)));
        if (job.Roles() is [_, ..] roles) context.Print.Table(RoleView.Table(roles));
        if (job.HasMap()) context.Print.Table(MapWords.Table(job.Groups));
        foreach (var group in job.Groups) ShowSize(context, group.Name, group.Elastic);
        if (counts is not null && job.EndedAt is null) await ShowFetches(context, job);
        if (job is { EndedAt: not null, LastHeardAt: null }) await WorkingFileWords.Show(context, job);
        string[] wanted = TaskStates.IsJobOver(job.State) ? ["Failed", "TimedOut", "Preempted", "Rejected"] : ["Pending", "Unreachable", "Failed", "TimedOut"];
        if (job.State == "Succeeded" && job.Groups.All(group => group.Failed == 0)) return;
        var page = await context.Lepton.ListTasksAsync(new TaskFilter { Job = job.Id, States = [.. wanted], Limit = WaitingShown }, context.Cancel);
        if (page.Items.IsEmpty) return;
        context.Print.Line("");
        context.Print.Table(Grids.Of(page.Items, context.Print.Wide, context.Now));
        if (page.Truncated) context.Print.Note(FormattableString.Invariant($"{page.Items.Length} of {page.Total:N0} that wait or failed; all: lepton tasks --job {job.Id}"));
    }

    private static async Task ShowFetches(CommandContext context, JobDetail job)
    {
        var starting = new TaskFilter { Job = job.Id, States = ["Leased", "Starting"], Limit = WaitingShown };
        var tasks = (await context.Lepton.ListTasksAsync(starting, context.Cancel)).Items;
        foreach (var task in tasks.Where(t => t is { Reason: "DataNotReady", Node: not null }).DistinctBy(t => t.Node))
        {
            context.Print.Line($"{task.Id} on {task.Node} is {task.Evidence}");
        }
    }

    private static async Task<int> Fleet(CommandContext context, UserOptions users, ParseResult parsed)
    {
        if (users.AreGiven(parsed) && !context.Print.ForPeople)
        {
            throw new UsageException(
                "This output has only regions, so it cannot filter by user.", "Use `lepton jobs --live --mine`.");
        }

        var user = await users.Read(parsed, context);
        var regions = await context.Lepton.ListRegionsAsync(context.Cancel);
        if (!context.Print.ForPeople)
        {
            context.Print.Data(regions, LeptonJson.Default.PageRegionDetail, p => p.Items.Select(r => r.Region), _ => { });
            return ExitCodes.Done;
        }

        if (GpuGrid.Of(regions.Items) is { Rows.Count: > 0 } gpus)
        {
            context.Print.Table(gpus);
            context.Print.Line("");
        }

        var all = Grids.Of(regions.Items, context.Print.Wide);
        context.Print.Table(context.Terminal.IsTerminal ? all.Without("DEVICES") : all);
        HoldingWords.Show(context.Print, regions.Items, await context.Lepton.Holdings(context.Cancel));
        var live = new JobFilter { LiveOnly = true, Limit = LiveJobsShown, User = user };
        var list = await JobList.Read(context, live);
        var jobs = list.Page;
        context.Print.Line("");
        var whose = user is null ? "" : $" of {user}";
        if (jobs.Items.Length + list.Services.Count > 0) await list.Show(context);
        else context.Print.Line($"No job{whose} is alive. Submit one: lepton submit FILE");
        if (user is not null) context.Print.Missing(jobs.Missing);
        if (jobs.Truncated) context.Print.Note(FormattableString.Invariant($"{jobs.Items.Length} of {jobs.Total:N0} live jobs; all: lepton jobs --live"));
        return ExitCodes.Done;
    }
}
