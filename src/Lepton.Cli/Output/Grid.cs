namespace Lepton.Cli.Output;

/// <summary>A table before it is known how it will be drawn. Cells are plain text.</summary>
internal sealed class Grid(params string[] columns)
{
    private readonly List<string[]> _rows = [];

    public IReadOnlyList<string> Columns => columns;

    public IReadOnlyList<string[]> Rows => _rows;

    /// <summary>Columns that a narrow screen can do without, the first of them first.</summary>
    public IReadOnlyList<string> Spare { get; init; } = [];

    /// <summary>Plainer titles for a terminal. Pipes keep the names that scripts know.</summary>
    /// <remarks>A name that stands twice is listed twice. <see cref="Spare"/> names the titles.</remarks>
    public IReadOnlyList<(string Column, string Title)> Titles { get; init; } = [];

    public string[] ColumnsOnScreen()
    {
        string[] titles = [.. columns];
        foreach (var (column, title) in Titles)
        {
            if (Array.IndexOf(titles, column) is >= 0 and var at) titles[at] = title;
        }

        return titles;
    }

    /// <summary>Returns the table with a column of users after the names, if it has anybody to show.</summary>
    /// <param name="users">The user of each row.</param>
    public Grid WithUsers(IEnumerable<string?> users)
    {
        var all = users.ToList();
        if (!all.Exists(Words.IsUser)) return this;
        var at = Array.IndexOf(columns, "NAME") + 1;
        var grid = new Grid([.. columns[..at], "USER", .. columns[at..]])
        {
            Spare = [.. Spare, "USER"],
            Titles = Titles,
        };
        foreach (var (row, user) in _rows.Zip(all)) grid.Add([.. row[..at], user, .. row[at..]]);
        return grid;
    }

    public Grid Without(string column)
    {
        var at = Array.IndexOf(columns, column);
        var grid = new Grid([.. columns[..at], .. columns[(at + 1)..]]) { Spare = Spare, Titles = Titles };
        foreach (var row in _rows) grid.Add([.. row[..at], .. row[(at + 1)..]]);
        return grid;
    }

    /// <summary>A row; null shows as a dash.</summary>
    public Grid Add(params string?[] cells)
    {
        if (cells.Length != columns.Length) throw new ArgumentException($"{cells.Length} cells for {columns.Length} columns.", nameof(cells));
        _rows.Add([.. cells.Select(c => string.IsNullOrEmpty(c) ? "-" : OneLine(c))]);
        return this;
    }

    /// <summary>Columns padded to their widest cell, two blanks between them, whatever the width of the screen.</summary>
    public void WritePlain(TextWriter writer)
    {
        var widths = columns.Select((c, i) => _rows.Select(r => r[i].Length).Append(c.Length).Max()).ToArray();
        foreach (var row in _rows.Prepend(columns))
        {
            for (var i = 0; i < row.Length; i++) writer.Write(i == row.Length - 1 ? row[i] : row[i].PadRight(widths[i] + 2));
            writer.WriteLine();
        }
    }

    /// <summary>A message of a task may hold line breaks, or sequences that would steer the terminal.</summary>
    private static string OneLine(string text) => Harmless.Text(text.Any(char.IsControl) ? new string([.. text.Select(c => char.IsControl(c) ? ' ' : c)]) : text);
}
