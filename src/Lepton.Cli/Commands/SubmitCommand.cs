using System.CommandLine;
using System.Text.Json;
using Lepton.Cli.Maps;
using Lepton.Cli.Output;
using Lepton.Cli.Running;
using Lepton.Cli.Serving;
using Lepton.Cli.Waiting;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton submit FILE</c>: a spec of any kind; optionally waits for its end or follows its logs.</summary>
internal static class SubmitCommand
{
    private sealed record Asked(string File, string[] Set, bool Wait, bool Follow, bool DryRun, string? Key)
    {
        public bool Rehearse { get; init; }

        /// <summary>An option that needs a job to be submitted now.</summary>
        public string? JobOption =>
            Wait ? "--wait" : Follow ? "--follow" : Rehearse ? "--rehearse" : Key is null ? null : "--idempotency-key";
    }

    public static Command Create(Runner runner)
    {
        var file = Arguments.SpecFile();
        var set = Arguments.Set();
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait until a job has finished or a service is ready; exit code 8 when it has failed.",
        };
        var follow = new Option<bool>("--follow", "-f")
        {
            Description = "Write the logs to stdout until everything has finished; then as --wait.",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "Submit nothing: show which regions could run it, when and at what price, and what stands against it; exit code 3 when it would be refused." };
        var key = new Option<string?>("--idempotency-key")
        {
            Description = "Accepted once under this key, however often it is sent. Default: a new one.",
            HelpName = "KEY",
        };
        var rehearse = Rehearsal.Option();
        var command = new Command("submit", "Submit a job, or create or update a service or schedule.")
        {
            file, set, wait, follow, key, dryRun, rehearse,
        };
        runner.Bind(command, (parsed, context) => Run(
            context,
            new Asked(
                parsed.GetRequiredValue(file),
                parsed.GetValue(set) ?? [],
                parsed.GetValue(wait),
                parsed.GetValue(follow),
                parsed.GetValue(dryRun),
                parsed.GetValue(key)) { Rehearse = parsed.GetValue(rehearse) }));
        return command;
    }

    private static async Task<int> Run(CommandContext context, Asked asked)
    {
        if (asked.DryRun)
        {
            if (asked.JobOption is { } beside)
                throw new UsageException(
                    $"{beside} cannot be used with --dry-run, which submits nothing.", "Leave one of them out.");
            return await DryRun(context, await SpecFile.ReadJson(context, asked.File, asked.Set, isToSubmit: false));
        }

        if (asked.Follow && !context.Print.ForPeople)
        {
            throw new UsageException(
                $"--follow writes logs to stdout, where -o {context.Print.Kind.ToString().ToLowerInvariant()} writes data.",
                "Use --wait, and `lepton logs` afterwards.");
        }

        var json = await SpecFile.ReadJson(context, asked.File, asked.Set, isToSubmit: true);
        if (asked.Rehearse) Rehearsal.Check(json);
        if (IsService(json)) return await Apply(context, asked, json);
        if (HasSchedule(json)) return await Schedule(context, asked, json);
        var key = asked.Key ?? await Submitting.NewKey(context);
        context.InDoubt = await Submitting.InDoubt(context, key, json);
        var accepted = await Submitting.Judged(() => context.Lepton.SubmitAsync(json, new SubmitOptions(key), context.Cancel));
        context.Submitted(accepted.Job);
        SpecFile.TellRemarks(context, accepted.Notes);
        if (accepted.Replayed) context.Print.Note($"{accepted.Job} was accepted before under this key; nothing new was made");
        if (accepted.Residency is { } residency) context.Print.Note($"{accepted.Job} may be in {residency}; it was accepted there");
        var reporting = Report(context, asked, accepted);
        return await (asked.Rehearse ? new Rehearsal(context, accepted).Beside(reporting) : reporting);
    }

    private static async Task<int> Report(CommandContext context, Asked asked, SubmitAccepted accepted)
    {
        if (accepted.Quote is { } quote && context.Print.ForPeople)
        {
            context.Print.Note($"quote: {QuoteWords.Amounts(quote)}");
            context.Print.Note(QuoteWords.Conditions(quote));
        }

        if (!asked.Wait && !asked.Follow)
        {
            context.Print.Data(accepted, LeptonJson.Default.SubmitAccepted, a => [a.Job], a => context.Print.Line(Said(a)));
            return ExitCodes.Done;
        }

        context.Print.Note(Said(accepted));
        context.GoesOn = accepted.Job;
        JobDetail job;
        try
        {
            if (asked.Follow) await Follow(context, accepted);
            job = await JobWait.Job(context, accepted.Job);
        }
        catch (OperationCanceledException) when (!context.Print.ForPeople)
        {
            // A script that waits no longer still knows which job it has started.
            context.Print.Data(accepted, LeptonJson.Default.SubmitAccepted, a => [a.Job], _ => { });
            throw;
        }

        if (accepted.Tasks == 1 && !job.HasMap())
        {
            var task = await context.Lepton.GetTaskAsync($"{accepted.Job}/0", context.Cancel);
            if (!asked.Follow) context.Print.Data(task, LeptonJson.Default.TaskDetail, t => [t.Id], t => context.Print.Line(JobWait.Progress(t)));
        }
        else if (!asked.Follow)
        {
            context.Print.Data(job, LeptonJson.Default.JobDetail, j => [j.Id], j => context.Print.Line(JobWait.Progress(j)));
        }

        return JobWait.ExitOf(job.State);
    }

    private static bool IsService(string json)
    {
        using var spec = JsonDocument.Parse(json);
        return spec.RootElement.TryGetProperty("kind", out var kind) && kind.ValueEquals("Service");
    }

    private static bool HasSchedule(string json)
    {
        using var spec = JsonDocument.Parse(json);
        return spec.RootElement.TryGetProperty("schedule", out _);
    }

    private static Task<int> Schedule(CommandContext context, Asked asked, string json) => asked.JobOption is { } option
        ? throw new UsageException(
            $"{option} cannot be used with a schedule, which submits its jobs later.",
            "Leave it out. `lepton schedule run` submits a job now.")
        : ScheduleCommands.Apply(context, json);

    private static async Task<int> Apply(CommandContext context, Asked asked, string json)
    {
        if (asked.Follow || asked.Key is not null)
        {
            throw asked.Follow
                ? new UsageException("--follow is for jobs, which end.", "Use --wait, then `lepton service logs -f`.")
                : new UsageException("--idempotency-key is for jobs.", "A service may be submitted again without one.");
        }

        var service = await Submitting.Judged(() => context.Lepton.ApplyServiceAsync(json, context.Cancel));
        return await ServiceWait.Report(context, service, asked.Wait);
    }

    public static async Task<int> DryRun(
        CommandContext context, string json, Func<string?, string, string>? reword = null)
    {
        var outlook = await Submitting.Judged(() => context.Lepton.DryRunAsync(json, context.Cancel), reword);
        SpecFile.TellRemarks(context, outlook.Notes);
        context.Print.Data(outlook, LeptonJson.Default.SubmitOutlook, o => [o.Outcome], o => OutlookView.Show(context.Print, o));
        return outlook.RefusedFor is not null || outlook.Outcome == SubmitOutlook.Never ? ExitCodes.Refused : ExitCodes.Done;
    }

    private static async Task Follow(CommandContext context, SubmitAccepted accepted)
    {
        if (accepted.Tasks == 1)
        {
            await LogStream.Follow(context, $"{accepted.Job}/0", new LogRead());
        }
        else
        {
            using var logs = new JobLogs(context, accepted.Job);
            await logs.Follow();
        }
    }

    public static string Said(SubmitAccepted accepted) => accepted.Tasks == 1
        ? $"task {accepted.Job}/0 accepted  {accepted.Name}"
        : $"job {accepted.Job} accepted  {accepted.Name}  {Words.Count(accepted.Tasks, "task")}";
}
