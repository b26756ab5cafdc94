using Lepton.Cli.Output;

namespace Lepton.Cli.Replaying;

/// <summary>A part of the report. The terminal and the HTML file show the same parts, in plain text.</summary>
internal sealed record ReportSection(string Title, params string[] Paragraphs)
{
    private const int Width = 80;

    public Grid[] Tables { get; init; } = [];

    public string[] Items { get; init; } = [];

    public WaitChart? Chart { get; init; }

    /// <summary>The clusters whose use over time is drawn.</summary>
    public ReportedCluster[] Timelines { get; init; } = [];

    public void Print(Printer print, int width)
    {
        width = Math.Min(width, Width);
        if (Title != "") print.Line($"\n{Title}\n{new string('-', Title.Length)}");
        foreach (var (index, paragraph) in Paragraphs.Index())
        {
            if (index > 0) print.Line("");
            foreach (var line in WordWrap.Of(paragraph, width)) print.Line(line);
        }

        foreach (var (index, table) in Tables.Index())
        {
            if (index + Paragraphs.Length > 0) print.Line("");
            print.Table(table);
        }

        foreach (var item in Items) print.Line($"- {string.Join("\n  ", WordWrap.Of(item, width - 2))}");
    }
}

/// <summary>Bars of waits: one group for each row, with one bar for each series.</summary>
internal sealed record WaitChart(string[] Series, (string Label, double?[] Seconds)[] Rows);
