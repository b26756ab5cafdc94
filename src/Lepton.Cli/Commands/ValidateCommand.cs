using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Cli.Sending;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton validate FILE</c>: reads a spec here and at the server, says what it would become, submits nothing.</summary>
internal static class ValidateCommand
{
    /// <summary>Named tasks whose outlook is told.</summary>
    private const int GroupsTold = 10;

    public static Command Create(Runner runner)
    {
        var file = Arguments.SpecFile();
        var set = Arguments.Set();
        var command = new Command("validate", "Check a job spec; nothing is submitted.") { file, set };
        runner.Bind(command, async (parsed, context) =>
        {
            var (document, spec) = await SpecFile.Read(context, parsed.GetRequiredValue(file), parsed.GetValue(set) ?? []);
            var packed = await new SentFiles(context, [], isToSubmit: false).Of(document);
            var (check, isByServer) = await Check(context, SpecText.ToJson(packed), spec);
            // The spec is shown ready to submit, with the folders that were not sent.
            if (!ReferenceEquals(packed, document)) check = check with { Spec = spec.Source };
            var outlook = isByServer && context.Print.ForPeople ? await Outlook(
                context, SpecText.ToJson(packed)) : null;
            context.Print.Data(check, LeptonJson.Default.SpecCheck, c => [c.Name], c => Show(context, c, outlook));
            return ExitCodes.Done;
        });
        return command;
    }

    /// <summary>By the server, which knows its regions; where none answers, by this program's own reading, and that is said.</summary>
    private static async Task<(SpecCheck Check, bool IsByServer)> Check(
        CommandContext context, string json, JobSpec spec)
    {
        try
        {
            return (await context.Lepton.ValidateAsync(json, context.Cancel), true);
        }
        catch (LeptonException e) when (e.Code is ProblemCodes.ServerUnreachable or ProblemCodes.UnexpectedAnswer or ProblemCodes.NotFound)
        {
            context.Print.Note($"checked by this program only, without names of regions: {e.Message}");
            var own = new SpecCheck
            {
                Kind = spec.Kind,
                Name = spec.Name,
                Tasks = spec.TaskCount,
                Groups = [.. spec.Groups.Select(g => new SpecGroup { Name = g.Name, Tasks = g.Count, DependsOn = g.DependsOn, Demand = Asked(g.Template.Demand) })],
                Spec = spec.Source,
            };
            return (own, false);
        }
    }

    private static TaskDemand Asked(Demand demand)
    {
        var first = demand.Asks.FirstOrDefault();
        return new TaskDemand
        {
            MilliCpu = demand.Capacity.MilliCpu,
            MemoryBytes = demand.Capacity.MemoryBytes,
            Devices = first?.Count ?? 0,
            Kind = (first?.Kind ?? DeviceKind.Cpu).ToString(),
            Model = first?.Models.FirstOrDefault(),
        };
    }

    /// <summary>What the fleet would make of it now; null where no server tells.</summary>
    private static async Task<SubmitOutlook?> Outlook(CommandContext context, string json)
    {
        try
        {
            return await context.Lepton.DryRunAsync(json, context.Cancel);
        }
        catch (LeptonException)
        {
            return null;        // the spec is right all the same
        }
    }

    /// <summary>
    /// The spec as it was understood. What is said of it stands in comments, so that all of it can be submitted.
    /// </summary>
    private static void Show(CommandContext context, SpecCheck check, SubmitOutlook? outlook)
    {
        var print = context.Print;
        print.Line($"# {check.Kind} {check.Name} is valid: {Words.Count(check.Tasks, "task")}");
        foreach (var g in check.Groups.Length > 1 ? check.Groups : [])
        {
            var after = g.DependsOn.IsDefaultOrEmpty ? "" : $", after {string.Join(", ", g.DependsOn)}";
            print.Line($"#   {g.Name}: {Words.Count(g.Tasks, "task")} of {Words.Asked(g.Demand)}{after}");
        }

        foreach (var due in check.NextTimes ?? []) print.Line($"#   due {ScheduleView.Time(due)}");
        foreach (var line in SpecText.Readable(check.Spec).TrimEnd('\n').Split('\n')) print.Line(line);
        if (outlook is not null) SpecFile.TellRemarks(context, outlook.Notes);
        if (outlook?.RefusedFor is { } refusal) print.Note($"this fleet would refuse it: {refusal}");
        foreach (var group in outlook is { RefusedFor: null } ? outlook.Groups.Take(GroupsTold) : [])
            print.Note($"on this fleet, {group.Name} would {OutlookView.Would(group)}");
        print.Note("nothing was submitted");
    }
}
