using System.Net;
using Lepton.Cli.Output;

namespace Lepton.Cli.Replaying;

/// <summary>Writes a report as one HTML file, which has no script and loads nothing.</summary>
internal static class ReportPage
{
    private const string Head = """
        <!doctype html>
        <html lang="en">
        <meta charset="utf-8">
        <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>Replay of a job history</title>
        <style>
        :root { color-scheme: light dark; --line: #8884; }
        body { font: 16px/1.5 system-ui, sans-serif; max-width: 52rem; margin: 2rem auto; padding: 0 1rem; }
        h1 { font-size: 1.7rem; }
        h2 { font-size: 1.2rem; margin-top: 2.5rem; }
        p, li, .chart { overflow-wrap: anywhere; }
        .table { overflow-x: auto; margin: 1rem 0; }
        table { border-collapse: collapse; width: 100%; font-variant-numeric: tabular-nums; }
        th, td { padding: .3rem 1rem .3rem 0; text-align: left; border-bottom: 1px solid var(--line); }
        th { font-size: .8rem; }
        .chart { display: grid; grid-template-columns: fit-content(35%) 1fr; gap: .6rem 1rem; align-items: center;
          margin: 1.5rem 0; font-size: .9rem; }
        .bar { display: flex; align-items: center; gap: .4rem; white-space: nowrap; font-size: .8rem; }
        i { display: inline-block; flex: none; height: .8rem; min-width: 1px; print-color-adjust: exact; }
        .legend { display: flex; flex-wrap: wrap; gap: 0 1.2rem; }
        .legend i { width: .8rem; margin-right: .4rem; }
        .axis { display: flex; justify-content: space-between; font-size: .8rem; }
        svg { display: block; width: 100%; height: 4rem; border: 1px solid var(--line); box-sizing: border-box; }
        .s0 { background: #3b82c4; fill: #3b82c4; }
        .s1 { background: #e08a2c; }
        .s2 { background: #8d8d99; }
        </style>
        <h1>Replay of a job history</h1>
        """;

    public static IEnumerable<string> Lines(ReplayReport report) =>
        new ReportWords(report).Sections().SelectMany(section => Lines(section, report)).Prepend(Head);

    private static IEnumerable<string> Lines(ReportSection section, ReplayReport report)
    {
        if (section.Title != "") yield return Tag("h2", section.Title);
        foreach (var paragraph in section.Paragraphs) yield return Tag("p", paragraph);
        if (section.Chart is { } chart) yield return Bars(chart);
        foreach (var table in section.Tables)
        {
            var rows = table.Rows.Select(row => Row("td", row)).Prepend(Row("th", table.Columns));
            yield return $"<div class=\"table\"><table>{string.Join('\n', rows)}</table></div>";
        }

        if (section.Timelines.Length > 0) yield return Timelines(section.Timelines, report);
        if (section.Items.Length > 0) yield return $"<ul>{string.Concat(section.Items.Select(i => Tag("li", i)))}</ul>";
    }

    private static string Text(string text) => WebUtility.HtmlEncode(Harmless.Text(text));

    private static string Tag(string name, string text) => $"<{name}>{Text(text)}</{name}>";

    private static string Row(string cell, IEnumerable<string> cells) =>
        $"<tr>{string.Concat(cells.Select(text => Tag(cell, text)))}</tr>";

    private static string Bars(WaitChart chart)
    {
        var longest = Math.Max(1, chart.Rows.SelectMany(row => row.Seconds).Max() ?? 0);
        var legend = chart.Series.Select((name, series) => $"<span><i class=\"s{series}\"></i>{Text(name)}</span>");
        var rows = chart.Rows.Select(
            row => $"{Tag("div", row.Label)}<div>{string.Concat(row.Seconds.Select(Bar))}</div>");
        return Chart(string.Concat(legend), rows);

        string Bar(double? seconds, int series) => seconds is null ? ""
            : $"<div class=\"bar\"><i class=\"s{series}\" style=\"width:{80 * seconds / longest:0.#}%\"></i>"
            + $"{ReportWords.Time(seconds)}</div>";
    }

    private static string Timelines(ReportedCluster[] clusters, ReplayReport report)
    {
        string[] ends = report.From is { } from
            ? [$"{from:yyyy-MM-dd HH:mm} UTC", $"{from.AddSeconds(report.PeriodSeconds):yyyy-MM-dd HH:mm} UTC"]
            : ["0", ReportWords.Time(report.PeriodSeconds)];
        var axis = $"<div></div><div class=\"axis\">{Tag("span", ends[0])}{Tag("span", ends[1])}</div>";
        return Chart("Recorded use over time, from no GPU to all of them", clusters.Select(Area).Append(axis));

        static string Area(ReportedCluster cluster)
        {
            var steps = cluster.GpusInUse.Select(gpus => $"V{100 - Math.Min(100, 100 * gpus / cluster.Gpus):0.#}h1");
            return Tag("div", cluster.Name)
                + $"<svg role=\"img\" aria-label=\"GPUs in use in {Text(cluster.Name)}\" preserveAspectRatio=\"none\" "
                + $"viewBox=\"0 0 {cluster.GpusInUse.Length} 100\">"
                + $"<path class=\"s0\" d=\"M0 100{string.Concat(steps)}V100z\"/></svg>";
        }
    }

    private static string Chart(string legend, IEnumerable<string> rows) =>
        $"<div class=\"chart\"><div></div><div class=\"legend\">{legend}</div>\n{string.Join('\n', rows)}</div>";
}
