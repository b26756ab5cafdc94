using System.Globalization;

namespace Lepton.Links;

/// <summary>What a caller asks of <c>exec</c>. It travels in the query of the WebSocket's address.</summary>
/// <param name="Command">The program and its arguments. An empty list asks for a shell.</param>
/// <param name="HasInput">The caller sends stdin. Without it the command reads nothing.</param>
/// <param name="Terminal">The size of the command's terminal, or null for pipes.</param>
/// <param name="Term">The value of TERM in a terminal.</param>
internal sealed record ExecRequest(IReadOnlyList<string> Command, bool HasInput, WindowSize? Terminal, string? Term)
{
    public static string[] Parameters => ["command", "stdin", "tty", "rows", "columns", "term"];

    /// <exception cref="FormatException">A parameter has a value that it cannot take.</exception>
    public static ExecRequest Read(Func<string, IReadOnlyList<string?>> parameter)
    {
        string[] command = [.. parameter("command").Select(word => word ?? "")];
        var term = One("term");
        if (command.Append(term ?? "").Any(word => word.Contains('\0', StringComparison.Ordinal)))
        {
            throw new FormatException("A command cannot hold a zero byte.");
        }

        if (command is [[] or ['-', ..], ..]) throw new FormatException($"'{command[0]}' is not a program.");
        var size = new WindowSize(Number("rows") ?? 24, Number("columns") ?? 80);
        return new ExecRequest(command, Flag("stdin"), Flag("tty") ? size : null, term);

        string? One(string name) => parameter(name) is [.., var last] ? last : null;

        bool Flag(string name) => One(name) is { } text && (bool.TryParse(text, out var flag)
            ? flag
            : throw new FormatException($"{name} '{text}' is not true or false."));

        ushort? Number(string name) => One(name) is not { } text ? null
            : ushort.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number
            : throw new FormatException($"{name} '{text}' is not a number from 0 to 65535.");
    }

    public string ToQuery()
    {
        var parts = Command.Select(word => $"command={Uri.EscapeDataString(word)}").ToList();
        if (HasInput) parts.Add("stdin=true");
        if (Terminal is { } size) parts.Add($"tty=true&rows={size.Rows}&columns={size.Columns}");
        if (Term is not null) parts.Add($"term={Uri.EscapeDataString(Term)}");
        return parts.Count == 0 ? "" : $"?{string.Join('&', parts)}";
    }
}

/// <summary>The size of a terminal, in characters.</summary>
internal readonly record struct WindowSize(ushort Rows, ushort Columns);
