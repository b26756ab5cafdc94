namespace Lepton.Cli.Output;

/// <summary>
/// A table as a person sees it on a terminal: no wider than the screen, states in colour (and always in words too). For
/// that it first leaves out columns that are empty, then those that a table can spare, then it breaks lines.
/// </summary>
internal sealed class ScreenTable
{
    private const int Gap = 2;

    /// <summary>A column of words is not made narrower than this while others can go.</summary>
    private const int Readable = 18;

    /// <summary>Words are broken before a line is.</summary>
    private const int Narrowest = 8;

    private const string Bold = "1";
    private const string Red = "31";
    private const string Green = "32";
    private const string Yellow = "33";
    private const string Blue = "34";

    private readonly List<Column> _columns;
    private readonly int _rows;

    /// <param name="width">Of the screen; null: all of the table is wanted, however wide.</param>
    public ScreenTable(Grid grid, int? width)
    {
        _rows = grid.Rows.Count;
        var rows = width is null ? grid.Rows : ShortIds.In(grid.Rows);
        _columns = [.. grid.ColumnsOnScreen().Select(
            (name, i) => new Column(name, [.. rows.Select(r => r[i])], isWhole: width is null))];
        if (width is null) return;
        while (Total(c => c.Natural) > width && _columns.FindLast(c => c.IsEmpty) is { } empty) _columns.Remove(empty);
        var all = _columns.ToList();
        foreach (var name in grid.Spare)
        {
            if (Total(c => c.Least) <= width) break;
            if (_columns.RemoveAll(c => c.Name == name) > 0) LeftOut.Add(name);
        }

        // A wide column that went last may have left enough width for one that went before it.
        foreach (var back in Enumerable.Reverse(LeftOut).Select(name => all.Find(c => c.Name == name)!).ToList())
        {
            if (Total(c => c.Natural) + Gap + back.Natural > width) continue;
            _columns = all.FindAll(c => c == back || _columns.Contains(c));
            LeftOut.Remove(back.Name);
        }

        Shrink(width.Value, c => c.Least);
        Shrink(width.Value, c => c.LongestWord);
        Shrink(width.Value, _ => Narrowest);
    }

    /// <summary>Columns for which there was no room.</summary>
    public List<string> LeftOut { get; } = [];

    public void Write(TextWriter writer, bool colours)
    {
        WriteRow(c => c.Name, (_, _) => Bold);
        for (var i = 0; i < _rows; i++) WriteRow(c => c.Cells[i], StyleOf);

        void WriteRow(Func<Column, string> cellOf, Func<string, string, string?> styleOf)
        {
            var cells = _columns.ConvertAll(c => c.Lines(cellOf(c)));
            for (var line = 0; line < cells.Max(c => c.Count); line++)
            {
                var blanks = 0;
                foreach (var (column, lines) in _columns.Zip(cells))
                {
                    var text = line < lines.Count ? lines[line] : "";
                    if (text.Length > 0)
                    {
                        writer.Write(new string(' ', blanks));
                        blanks = 0;
                        var style = colours ? styleOf(column.Name, cellOf(column)) : null;
                        writer.Write(style is null ? text : $"\e[{style}m{text}\e[0m");
                    }

                    blanks += column.Width - text.Length + Gap;
                }

                writer.WriteLine();
            }
        }
    }

    /// <summary>Takes from the widest columns, as far as each may go.</summary>
    private void Shrink(int width, Func<Column, int> least)
    {
        while (Total(c => c.Width) > width && _columns.Where(c => c.Width > least(c)).MaxBy(c => c.Width) is { } widest) widest.Width--;
    }

    private int Total(Func<Column, int> width) => _columns.Sum(width) + (Gap * (_columns.Count - 1));

    private static string? StyleOf(string column, string cell) => (column, cell) switch
    {
        ("STATE", "Succeeded" or "Ready") => Green,
        ("STATE", "Degraded") => Red,
        ("STATE", "Failed" or "TimedOut" or "Rejected" or "Lost" or "StoreFailing" or "Unreachable") => Red,
        ("STATE", "Quarantined" or "DiskFull") => Red,
        ("STATE", "Evacuated" or "Waiting") => Yellow,
        ("STATE", "Pending" or "Suspect" or "Stopping" or "Cancelling" or "NoNodes" or "NoAgent") => Yellow,
        ("STATE", "Running" or "Starting" or "Active") => Blue,
        ("STATE", "ProviderFailing" or "Paused" or "OutOfBudget" or "Removed") => Yellow,
        ("REASON", not "-") => Yellow,
        _ => null,
    };

    private sealed class Column
    {
        private const int LeastOfName = 12;

        /// <summary>A name is one word: it is cut, not broken.</summary>
        private readonly bool _isName;

        public Column(string name, string[] cells, bool isWhole)
        {
            (Name, _isName) = (name, name == "NAME" && !isWhole);
            Cells = _isName ? [.. cells.Select(Words.Name)] : cells;
            Natural = Width = Cells.Append(name).Max(c => c.Length);
            LongestWord = _isName ? Math.Min(Natural, LeastOfName) : Cells.Append(name).SelectMany(c => c.Split(' ')).Max(w => w.Length);

            // A title is broken between its words before a column is left out.
            var widest = Cells.Concat(name.Split(' ')).Max(c => c.Length);
            Least = Math.Min(widest, _isName ? Readable : Math.Max(LongestWord, Readable));
            IsEmpty = cells.All(c => c == "-");
        }

        public string Name { get; }

        public string[] Cells { get; }

        public bool IsEmpty { get; }

        public int Natural { get; }

        public int Least { get; }

        public int LongestWord { get; }

        public int Width { get; set; }

        public List<string> Lines(string cell) =>
            cell.Length <= Width ? [cell] : _isName ? [$"{cell[..(Width - 1)]}…"] : WordWrap.Of(cell, Width);
    }
}
