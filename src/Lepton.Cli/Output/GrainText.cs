using Lepton.Client.Wire;
using static System.FormattableString;

namespace Lepton.Cli.Output;

/// <summary>Prints the facts and tables of a grain.</summary>
internal sealed class GrainText(Printer print, DateTimeOffset now)
{
    private static readonly string[] s_spare =
        ["NEEDS", "NOTE", "TEAM", "PRIORITY", "SUBMITTED", "SINCE", "SHARE", "ATTEMPT", "MODEL", "TIME", "QUEUE"];

    /// <param name="only">The one table to print; null for the whole grain.</param>
    public void Write(GrainDetail grain, string? only)
    {
        if (only is null) Head(grain);
        foreach (var table in (grain.Tables ?? []).Where(table => only is null || table.Name == only))
        {
            if (only is null) print.Line($"\n{table.Title}");
            Write(table);
        }

        if (only is null) print.Note("\nAdd -o yaml for the raw state.");
    }

    private void Head(GrainDetail grain)
    {
        var activity = grain.ActiveSince is { } since ? $"active for {Words.Span(now - since)}" : "not active";
        var stored = grain.ETag is { } version ? Invariant($"stored version {version}") : "nothing stored";
        var region = grain.Key.Split('/', '.')[0] == grain.Region ? "" : $" in {grain.Region}";
        print.Line($"{grain.Kind} {grain.Key}{region}: {activity}, {stored}");
        var facts = grain.Facts ?? [];
        foreach (var fact in facts)
        {
            print.Line($"  {fact.Name.PadRight(facts.Max(one => one.Name.Length))}  {TextOf(fact.Value)}");
        }
    }

    private void Write(GrainTable table)
    {
        if (table.Total == 0)
        {
            print.Line($"  {table.Empty}");
            return;
        }

        var grid = new Grid([.. table.Columns.Select(column => column.ToUpperInvariant())]) { Spare = s_spare };
        foreach (var row in table.Rows) grid.Add([.. row.Select(TextOf)]);
        print.Table(grid);
        var next = table.Offset + table.Rows.Length;
        if (table.Rows.Length == table.Total) return;
        print.Note(Invariant($"{table.Rows.Length:N0} of {table.Total:N0} rows shown")
            + (next < table.Total ? Invariant($"; next: --table {table.Name} --offset {next}") : ""));
    }

    private string? TextOf(GrainCell cell) => cell.At is not { } at ? cell.Text
        : at - now >= TimeSpan.FromSeconds(1) ? $"in {Words.Span(at - now)}"
        : $"{Words.Span(now - at)} ago";
}
