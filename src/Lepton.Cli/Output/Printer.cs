using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>Writes data the way it was asked for, and notes to stderr unless they are not wanted.</summary>
internal sealed class Printer(Terminal terminal, OutputKind? asked, OutputKind usual, bool quiet, bool colours, TimeProvider time)
{
    private const int LevelWidth = 4;

    /// <summary>Null when the command line does not say.</summary>
    public OutputKind? Asked => asked;

    public OutputKind Kind => asked ?? usual;

    public bool Wide => Kind == OutputKind.Wide;

    /// <summary>True when the output is for a person and not for a program.</summary>
    public bool ForPeople => Kind is OutputKind.Table or OutputKind.Wide;

    /// <summary>Progress that moves.</summary>
    public StatusLine Status { get; } = new(terminal, !quiet);

    /// <summary>One value in whatever form was asked: the REST body as JSON or YAML, its ids, or what <paramref name="table"/> draws.</summary>
    public void Data<T>(T value, JsonTypeInfo<T> type, Func<T, IEnumerable<string>> names, Action<T> table)
    {
        Status.Clear();
        switch (Kind)
        {
            case OutputKind.Json:
                terminal.Out.WriteLine(JsonSerializer.Serialize(value, type));
                break;
            case OutputKind.Yaml:
                terminal.Out.Write(JsonToYaml.Convert(JsonSerializer.SerializeToElement(value, type)));
                break;
            case OutputKind.Name:
                foreach (var name in names(value)) terminal.Out.WriteLine(name);
                break;
            default:
                table(value);
                break;
        }
    }

    public bool IsQuiet => quiet;

    public void Table(Grid grid)
    {
        if (!terminal.IsTerminal)
        {
            grid.WritePlain(terminal.Out);
            return;
        }

        // Whoever asks for all columns has room for them, or scrolls.
        var table = new ScreenTable(grid, Wide ? null : terminal.Width);
        table.Write(terminal.Out, colours);
        if (table.LeftOut.Count > 0) Paragraph($"-o wide also shows: {string.Join(", ", table.LeftOut)}");
    }

    /// <summary>A table beside the data. A pipe does not get it, so that its rows are of one kind.</summary>
    public void Aside(Grid grid)
    {
        if (terminal.IsTerminal)
        {
            Table(grid);
        }
        else if (!quiet)
        {
            terminal.Out.Flush();
            grid.WritePlain(terminal.Error);
        }
    }

    /// <summary>
    /// A line that begins with a level, in its colour where colours are wanted, and what it is about.
    /// </summary>
    public void Line(string level, string about, string text)
    {
        var room = terminal.Width - LevelWidth - about.Length;
        var lines = terminal.IsTerminal && room > 0 ? string.Join(
            $"\n{new string(' ', terminal.Width - room)}", WordWrap.Of(text, room)) : text;
        terminal.Out.WriteLine(Coloured(level.PadRight(LevelWidth), level) + Harmless.Text(about + lines));
    }

    public void Line(string text)
    {
        foreach (var line in Harmless.Text(text).Split('\n'))
        {
            terminal.Out.WriteLine(terminal.IsTerminal ? WordWrap.Hanging(line, terminal.Width) : line);
        }
    }

    /// <summary>Progress and remarks, never data.</summary>
    public void Note(string text)
    {
        if (quiet) return;
        Status.Clear();
        // On a terminal both come out in the order in which they were written.
        terminal.Out.Flush();
        terminal.Error.WriteLine(Harmless.Text(text));
    }

    /// <summary>A note of whole sentences, which a terminal gets broken between words.</summary>
    public void Paragraph(string text) =>
        Note(terminal.IsTerminal ? WordWrap.Hanging(Harmless.Text(text), terminal.Width) : text);

    /// <summary>A note without which the data would be misread. It is printed even with <c>--quiet</c>.</summary>
    public void Warn(string text)
    {
        Status.Clear();
        terminal.Out.Flush();
        terminal.Error.WriteLine(Harmless.Text($"warning: {text}"));
    }

    /// <summary>What a list leaves out, and how to see it.</summary>
    public void Rest<T>(Page<T> page, string what)
    {
        Missing(page.Missing);
        var least = page.TotalIsMinimum is true ? "at least " : "";
        if (page.NextCursor is not null) Note(FormattableString.Invariant($"{page.Items.Length:N0} of {least}{page.Total:N0} {what} shown; next: --cursor {page.NextCursor}"));
        else if (page.Total == 0) Note($"no {what}");
    }

    /// <summary>Something that was printed lacks a region, so the command fails.</summary>
    public bool IsPartial { get; private set; }

    /// <summary>Names the regions that a list lacks.</summary>
    public void Missing(IEnumerable<MissingRegion>? regions)
    {
        foreach (var region in regions ?? [])
        {
            var heard = region.LastHeardAt is { } at ? $"; last seen {Words.Span(time.GetUtcNow() - at)} ago" : "";
            Warn($"{region.Region} is missing: {region.Why.TrimEnd('.')}{heard}");
            IsPartial = true;
        }
    }

    private string Coloured(string text, string level) => !colours ? text : level switch
    {
        "ok" => $"\e[32m{text}\e[0m",
        "warn" or "skip" => $"\e[33m{text}\e[0m",
        _ => $"\e[31m{text}\e[0m",
    };
}
