using System.CommandLine;
using Lepton.Cli.Running;
using Lepton.Cli.Sending;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Specs;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton run -- COMMAND</c>: submits it, prints what it prints, and ends as it ends.</summary>
internal static class RunCommand
{
    private const string InputUnread =
        "stdin is not passed on, so the program reads nothing. Save the data to a file, and name it in the command";

    /// <summary>For the answer to a submit that was on its way when somebody lost patience.</summary>
    private static readonly TimeSpan s_lastWord = TimeSpan.FromSeconds(3);

    public static Command Create(Runner runner)
    {
        const string what = "Run a command on the fleet as if it ran here; ends with its exit code.";
        var command = new Command(ProgramWords.Command, what);
        var options = new RunOptions();
        options.AddTo(command);
        var set = Arguments.Set();
        var (detach, key, rehearse) = (Detach(), Key(), Rehearsal.Option());
        command.Options.Add(set);
        command.Options.Add(detach);
        command.Options.Add(key);
        command.Options.Add(rehearse);
        runner.Bind(
            command,
            async (parsed, context) =>
            {
                if (!parsed.GetValue(detach)) context.RefuseOutput("run writes what the program prints");
                var asked = await WithWholeIds(context, options.Read(parsed));
                var (json, sendsNothing) = await Spec(context, asked, parsed.GetValue(set) ?? []);
                var rehearses = parsed.GetValue(rehearse);
                if (rehearses) Rehearsal.Check(json);
                var hasInput = context.Terminal.HasInput(false);
                if (hasInput) context.Print.Warn(InputUnread);
                var run = new ProgramRun(await Submit(context, json, parsed.GetValue(key)));
                var detaches = parsed.GetValue(detach);
                var following = detaches ? Task.FromResult(Leave(context, run)) : Follow(context, run);
                var exit = await (rehearses ? new Rehearsal(context, run.Job).Beside(following) : following);
                if (detaches || exit != await following) return exit;
                if (!hasInput && context.Terminal.HasInput(true)) context.Print.Warn(InputUnread);
                if (sendsNothing && exit is not (ExitCodes.Done or ExitCodes.Interrupted or ProgramRun.OwnFailure))
                {
                    context.Print.Note("no files were uploaded; if the program needs this folder, add --files .");
                }

                return exit;
            },
            ProgramRun.OwnFailure);
        return command;
    }

    public static Option<bool> Detach() => new("--detach", "-d") { Description = "Print the id of the job and go." };

    public static Option<string?> Key() => new("--idempotency-key")
    {
        Description = "Accepted once under this key, however often it is sent.",
        HelpName = "KEY",
    };

    public static async Task<RunAsked> WithWholeIds(CommandContext context, RunAsked asked)
    {
        var awaited = new List<string>();
        foreach (var typed in asked.After) awaited.Add(await WholeId(context, typed));
        return asked with { After = awaited };
    }

    /// <summary>
    /// What the server takes. Without files and changes it alone judges the spec: reading it here would cost time.
    /// </summary>
    public static async Task<(string Json, bool SendsNothing)> Spec(
        CommandContext context, RunAsked asked, string[] changes, bool isToSubmit = true)
    {
        // In a folder that the node has already, the command finds its files there.
        var isUnasked = !asked.NoFiles && asked.Files is null && asked.Workdir is null;
        var named = isUnasked ? NamedPaths.Of(asked.Command, Environment.CurrentDirectory) : [];
        var needsFiles = asked.Setup is not null || asked.HasTableFiles;
        if (named.Count > 0 || (needsFiles && asked is { Files: null, NoFiles: false }))
            asked = asked with { Files = "." };
        var json = RunSpec.Of(await RunVariables.Resolve(context, asked, isToSubmit)).ToJsonString();
        if (asked is { Files: null, Items: null } && changes.Length == 0) return (json, isUnasked);
        var document = SpecFile.Made(json, changes, RunSpec.InOptions);
        var sent = await new SentFiles(context, named, isToSubmit) { Items = asked.Items }.Of(document);
        return (SpecText.ToJson(sent), isUnasked && sent.Files is null);
    }

    public static async Task<string> WholeId(CommandContext context, string typed) =>
        (await context.Lepton.GetJobAsync(await context.JobOf(typed), context.Cancel)).Id;

    public static int Leave(CommandContext context, IFollowedRun run)
    {
        var job = run.Job;
        context.Print.Data(job, LeptonJson.Default.SubmitAccepted, a => [a.Job], a => context.Print.Line(a.Job));
        context.Print.Note($"  Come back with: {run.ComeBack}");
        return ExitCodes.Done;
    }

    public static async Task<int> Follow(CommandContext context, IFollowedRun run)
    {
        context.GoesOn = run.Job.Job;
        context.Print.Note($"{run.Job.Job} accepted  {run.Job.Name}");
        try
        {
            return await run.ToItsEnd(context);
        }
        catch (OperationCanceledException) when (context.Interrupted.IsCancellationRequested)
        {
            run.IsToEnd = await LastQuestion.Ask(context, run.Job.Job, run.ComeBack);
            if (run.IsToEnd) await run.ToItsEnd(context.Until(CancellationToken.None));
            return ExitCodes.Interrupted;
        }
    }

    /// <summary>
    /// Whoever loses patience meanwhile still learns whether there is a job, if the answer comes soon.
    /// </summary>
    public static async Task<SubmitAccepted> Submit(CommandContext context, string json, string? given)
    {
        var key = given ?? await Submitting.NewKey(context);
        var (says, hint) = await Submitting.InDoubt(context, key, json);
        context.InDoubt = (says, hint);
        using var patience = new CancellationTokenSource();
        await using var lost = context.Cancel.Register(() => patience.CancelAfter(s_lastWord));
        try
        {
            var options = new SubmitOptions(key);
            var accepted = await Submitting.Judged(
                () => context.Lepton.SubmitAsync(json, options, patience.Token), RunSpec.InOptions);
            context.Submitted(accepted.Job);
            if (accepted.Replayed)
                context.Print.Note($"{accepted.Job} was accepted before under this key; nothing new was made");
            foreach (var note in accepted.Notes ?? []) context.Print.Note($"note: {RunSpec.NoteInOptions(note)}");
            return accepted;
        }
        catch (OperationCanceledException) when (context.Interrupted.IsCancellationRequested)
        {
            throw new UsageException($"Stopped before an answer came: {says}", hint);
        }
    }
}
