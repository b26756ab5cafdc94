using System.CommandLine;
using System.Globalization;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton cost</c>: what work has cost, by team or by other keys.</summary>
internal static class CostCommand
{
    private static readonly TimeSpan s_usual = TimeSpan.FromDays(1);

    public static Command Create(Runner runner)
    {
        var by = new Option<string?>("--by")
        {
            Description = "Group by team (the default), user, queue, model, region, job, name, copy, kind, day or "
                + "month; several with commas. By key or service, it shows requests and tokens.",
            HelpName = "KEYS",
        };
        var since = Time("--since", "The start, e.g. 30d or 2027-01-01. Default: a day before the end.");
        var until = Time("--until", "The end, which is left out, e.g. 1d or 2027-02-01. Default: now.");
        var csv = new Option<bool>("--csv") { Description = "Write comma-separated values." };
        var (filter, owner) = (Arguments.Filter(), Arguments.Owner());
        var source = new Option<string?>("--source")
        {
            Description = "Read the attempts, which know jobs, or the ledger, which has whole days and idle machines.",
            HelpName = "SOURCE",
        };
        var command = new Command("cost", "Show what work has cost.") { by, since, until, filter, owner, source, csv };
        runner.Bind(command, async (parsed, context) =>
        {
            if (parsed.GetValue(csv)) context.RefuseOutput("--csv says how to write it");
            var now = context.Now;
            var to = parsed.GetValue(until)?.Invoke(now);
            var wanted = new CostFilter
            {
                From = parsed.GetValue(since)?.Invoke(now) ?? (to ?? now) - s_usual,
                To = to < now ? to : null,
                Filter = parsed.GetValue(filter), Owner = parsed.GetValue(owner), Source = parsed.GetValue(source),
            };
            if (parsed.GetValue(by) is { } keys) wanted = wanted with { By = [.. keys.Split(',')] };
            var report = await context.Lepton.GetCostAsync(wanted, context.Cancel);
            context.Print.Data(
                report,
                LeptonJson.Default.CostReport,
                r => r.Items.Select(item => string.Join(',', r.By.Select(key => item.Key[key]))),
                r =>
                {
                    if (parsed.GetValue(csv)) WriteCsv(context.Terminal.Out, r);
                    else Show(context.Print, r, SpanOf(r, wanted, now), isPast: wanted.To is not null);
                });
            NoteGaps(context.Print, report);
            return ExitCodes.Done;
        });
        return command;
    }

    private static Option<Func<DateTimeOffset, DateTimeOffset>?> Time(string name, string description) =>
        new(name) { Description = description, HelpName = "TIME", CustomParser = Durations.ParsePast };

    private static void WriteCsv(TextWriter lines, CostReport report)
    {
        lines.WriteLine(Csv.Row(CostRows.Header(report)));
        foreach (var item in InOrder(report)) lines.WriteLine(Csv.Row(CostRows.Of(report, item)));
    }

    /// <summary>The ledger has whole days, so its span may be longer than the one that was asked for.</summary>
    private static string SpanOf(CostReport report, CostFilter wanted, DateTimeOffset now) =>
        (report.Source == "ledger" || report.IsOfCalls(), wanted.To) switch
        {
            (true, null) => $"since {Day(report.From)} UTC",
            (true, { } to) => $"from {Day(report.From)} through {Day(to.AddTicks(-1))} UTC",
            (false, null) => $"in the last {Words.Span(now - wanted.From)}",
            (false, { } to) => FormattableString.Invariant($"from {wanted.From:u} until {to:u}"),
        } + (report.Truncated ? " (incomplete)" : "");

    private static void Show(Printer print, CostReport report, string span, bool isPast)
    {
        string[] keys = [.. report.By.Select(key => key.ToUpperInvariant())];
        if (report.IsOfCalls())
        {
            ShowCalls(print, report, keys, span);
            return;
        }

        var grid = new Grid([.. keys, "COST", "$/H NOW", "DEVICE H", "BUSY", "IDLE COST", "CPU H", "TASKS"])
        {
            Spare = ["CPU H", "IDLE COST", "TASKS", "BUSY"],
        };
        foreach (var item in InOrder(report))
        {
            grid.Add(
            [
                .. report.By.Select(key => item.Key[key]),
                Usd(item.Usd),
                Usd(item.UsdPerHour),
                Amount(item.DeviceHours),
                item is { BusyHours: { } busy, MeasuredHours: > 0 and { } all }
                    ? $"{(int)Math.Round(100 * busy / all)}%"
                    : null,
                item.IdleUsd is { } idle ? Usd(idle) : null,
                Amount(item.CpuHours),
                $"{item.Tasks}",
            ]);
        }

        if (!report.Items.IsEmpty) print.Table(isPast ? grid.Without("$/H NOW") : grid);
        print.Line($"Total: {Usd(report.Usd)} {span}{(isPast ? "" : $"; {Usd(report.UsdPerHour)}/h now")}");
        if (report.Budgets is not { } budgets) return;
        var limits = new Grid("BUDGET OF", "REGION", "MONTHLY", "SPENT", "LEFT", "THEN", "RENEWS");
        foreach (var b in budgets)
        {
            var left = Usd(Math.Max(0, b.MonthlyUsd - b.SpentUsd));
            limits.Add(b.Team, b.Region, Usd(b.MonthlyUsd), Usd(b.SpentUsd), left, b.OnExceed, Day(b.RenewsAt));
        }

        print.Line("");
        print.Table(limits);
    }

    private static void ShowCalls(Printer print, CostReport report, string[] keys, string span)
    {
        var grid = new Grid([.. keys, "REQUESTS", "INPUT TOKENS", "OUTPUT TOKENS"]);
        foreach (var item in InOrder(report))
        {
            var group = report.By.Select(key => item.Key[key]);
            grid.Add([.. group, $"{item.Requests}", $"{item.InputTokens}", $"{item.OutputTokens}"]);
        }

        if (!report.Items.IsEmpty) print.Table(grid);
        var tokens = report.Items.Sum(item => item.InputTokens + item.OutputTokens);
        var requests = report.Items.Sum(item => item.Requests);
        print.Line($"Total {span}: requests {requests}, tokens {tokens}");
    }

    private static IOrderedEnumerable<CostItem> InOrder(CostReport report) => report.Items.OrderBy(
        item => report.By is ["day" or "month", ..] ? item.Key[report.By[0]] : "", StringComparer.Ordinal);

    private static string Day(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static void NoteGaps(Printer print, CostReport report)
    {
        if (report.Items.Any(item => item.Unpriced > 0)) print.Note("Resources without a price count as free.");
        if (report.Items.Sum(item => item.EstimatedRequests) is > 0 and var estimated)
        {
            print.Note($"{estimated} of the streams reported no usage, so their tokens are estimates.");
        }

        if (report.WithoutIdleMachines == true)
        {
            print.Note("Idle machines of pools are left out. To see them: --by kind --source ledger");
        }

        print.Missing(report.Missing);
        if (report.RetainedFrom is { } retained)
        {
            print.Warn($"Jobs that ended before {retained:u} are past retention. The ledger has them: --source ledger");
        }
        else if (report is { Truncated: true, Missing: null })
        {
            print.Warn("The report is incomplete. Shorten --since.");
        }
    }

    private static string Usd(decimal usd) => usd is > 0 and < 0.005m ? "<$0.01" : $"${Amount((double)usd)}";

    private static string Amount(double amount) =>
        amount is > 0 and < 0.005 ? "<0.01" : amount.ToString("0.00", CultureInfo.InvariantCulture);
}
