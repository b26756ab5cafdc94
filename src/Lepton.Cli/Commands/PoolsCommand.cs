using System.CommandLine;
using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary><c>lepton pools</c>: the machines that regions rent, what they cost, and what is wrong.</summary>
internal static class PoolsCommand
{
    private const string HowToAdd =
        "Add `pools` to a region file, and the region rents machines while work waits for them.";

    public static Command Create(Runner runner)
    {
        var name = new Argument<string?>("name")
        {
            Description = "One pool, with its types and machines.",
            HelpName = "NAME",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var region = new Option<string?>("--region") { Description = "Only this region.", HelpName = "REGION" };
        var command = new Command("pools", "List node pools with their machines and cost.") { name, region };
        runner.Bind(command, async (parsed, context) =>
        {
            var (print, wanted) = (context.Print, parsed.GetValue(name));
            var page = await context.Lepton.ListPoolsAsync(parsed.GetValue(region), context.Cancel);
            if (wanted is not null) page = Named(page, wanted);
            print.Data(
                page,
                LeptonJson.Default.PagePoolDetail,
                p => p.Items.Select(pool => pool.Name).Distinct(),
                p => Show(print, p.Items, wanted is not null, context.Now));
            print.Missing(page.Missing);
            if (page is { Total: 0, Missing: null }) print.Paragraph($"There are no pools. {HowToAdd}");
            return ExitCodes.Done;
        });
        return command;
    }

    private static void Show(Printer print, IReadOnlyList<PoolDetail> pools, bool inDetail, DateTimeOffset now)
    {
        if (!inDetail)
        {
            if (pools.Count > 0) print.Table(PoolView.List(pools, print.Wide));
            foreach (var problem in pools.SelectMany(pool => pool.Problems)) print.Paragraph(PoolView.Text(problem));
            return;
        }

        foreach (var (index, pool) in pools.Index())
        {
            if (index > 0) print.Line("");
            PoolView.Details(print, pool, now);
        }
    }

    /// <summary>Several regions may have a pool of one name, so the answer stays a list.</summary>
    private static Page<PoolDetail> Named(Page<PoolDetail> all, string name)
    {
        var found = all.Items.RemoveAll(pool => pool.Name != name);
        if (!found.IsEmpty) return all with { Items = found, Total = found.Length };
        if (all.Missing is [var first, ..])
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"No region that answers has a pool '{name}'. {first.Why}",
                "Check the regions with `lepton regions`.");
        }

        var names = string.Join(", ", all.Items.Select(pool => pool.Name).Distinct());
        throw LeptonException.Of(
            ProblemCodes.NotFound, $"There is no pool '{name}'.", names == "" ? HowToAdd : $"Use one of: {names}.");
    }
}
