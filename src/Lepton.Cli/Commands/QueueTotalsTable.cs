using Lepton.Cli.Output;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Cli.Commands;

/// <summary>The first table of <c>lepton queues</c>: each queue in the whole fleet.</summary>
internal static class QueueTotalsTable
{
    private const string Bars = "▁▂▃▄▅▆▇█";
    private const int Hours = 24;

    public static async Task Print(CommandContext context)
    {
        if (context.Lepton is not HttpLepton http) return;
        if (await http.ListQueueTotalsAsync(context.Cancel) is not { Items.IsEmpty: false } page) return;
        var grid = new Grid(["QUEUE", "OF", "GUARANTEED", "USED", "BORROWED", "WAITING", "USED, PAST 24H"])
        {
            Titles = [("OF", "RESOURCE")],
        };
        foreach (var (queue, now) in page.Items.Select(one => (one, one.Now)))
        {
            var guaranteed = now.Guaranteed is { } quota ? Words.Cpus(quota) : null;
            var (used, borrowed) = (Words.Cpus(now.Used), Words.Cpus(now.Borrowed));
            grid.Add([queue.Name, queue.Kind, guaranteed, used, borrowed, $"{now.Waiting}", Chart(queue)]);
        }

        context.Print.Table(grid);
        context.Print.Line("");
    }

    /// <summary>One bar for each hour, against the quota or a higher peak. A dot is an hour without samples.</summary>
    private static string Chart(QueueTotals queue)
    {
        var hours = queue.PastDay.ToLookup(one => Hours - 1 - ((queue.Now.At - one.At) / 3600), one => one.Used);
        var top = Math.Max(1.0, queue.PastDay.Append(queue.Now).Max(one => Math.Max(one.Used, one.Guaranteed ?? 0)));
        return string.Concat(Enumerable.Range(0, Hours).Select(hour =>
            hours.Contains(hour) ? Bars[(int)Math.Ceiling((Bars.Length - 1) * (hours[hour].Max() / top))] : '.'));
    }
}
