using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>The options of a batch script as sbatch reads them, and the script without them.</summary>
internal sealed partial class SbatchOptions
{
    private const string Mark = "#SBATCH";

    private static readonly Dictionary<char, string> s_letters = new()
    {
        ['A'] = "account", ['a'] = "array", ['b'] = "begin", ['C'] = "constraint", ['c'] = "cpus-per-task",
        ['D'] = "chdir", ['d'] = "dependency", ['e'] = "error", ['G'] = "gpus", ['J'] = "job-name",
        ['N'] = "nodes", ['n'] = "ntasks", ['o'] = "output", ['p'] = "partition", ['q'] = "qos", ['t'] = "time",
        ['w'] = "nodelist", ['x'] = "exclude",
    };

    /// <summary>The names that an abbreviation such as <c>--job</c> may stand for.</summary>
    private static readonly string[] s_names =
    [
        .. s_letters.Values, "ntasks-per-node", "gpus-per-node", "gpus-per-task", "gres", "mem", "mem-per-cpu",
        "mem-per-gpu", "cpus-per-gpu", "signal", "export", "exclusive", "requeue", "no-requeue", "deadline",
    ];

    private readonly Dictionary<string, Source> last = new(StringComparer.Ordinal);
    private readonly List<Source> all = [];
    private readonly Ledger ledger;

    public SbatchOptions(string text, Ledger ledger)
    {
        this.ledger = ledger;
        ForeignScript.RefuseLong(text, 0);
        var lines = text.Split('\n');
        var isHeader = true;
        for (var i = 0; i < lines.Length && all.Count <= SpecConverter.MostValues; i++)
        {
            var line = lines[i];
            isHeader &= line.TrimStart() is "" or ['#', ..];
            if (isHeader && line.StartsWith(Mark, StringComparison.Ordinal))
            {
                Read(line[Mark.Length..], i + 1);
                DirectiveLines.Add(i + 1);
            }
            else if (line.TrimStart().StartsWith(Mark, StringComparison.Ordinal))
            {
                var why = isHeader ? "it is indented" : "it follows a command";
                ledger.Note(
                    i + 1, isDropped: true, Words.Shown(line.Trim()), $"sbatch ignores it too: {why}.",
                    changesOutcome: false);
            }
        }

        Script = new ForeignScript(text, 1);
        HasCommands = !isHeader;
    }

    public IReadOnlyList<Source> All => all;

    /// <summary>The whole file.</summary>
    public ForeignScript Script { get; }

    public HashSet<int> DirectiveLines { get; } = [];

    public bool HasCommands { get; }

    /// <summary>The options that count: of two with one name, the later one.</summary>
    public IEnumerable<Source> Effective => last.Values;

    public Source? this[string name] => last.GetValueOrDefault(name);

    private static string Unquoted(string word) => Quoted().Replace(word, match => match.Value[1..^1]);

    private static string Whole(string name) => name switch
    {
        "tasks-per-node" => "ntasks-per-node",
        "workdir" => "chdir",
        _ => Array.FindAll(s_names, s => s.StartsWith(name, StringComparison.Ordinal)) is [var one] ? one : name,
    };

    private void Read(string directive, int line)
    {
        var words = new Queue<string>(Word().Matches(directive).Select(m => m.Value).TakeWhile(w => w[0] != '#'));
        while (words.TryDequeue(out var word))
        {
            if (word is "hetjob" or "packjob")
            {
                throw new NotConvertibleException(
                    line, "This is a heterogeneous job, but the members of a gang are alike.",
                    "Convert each component by itself.");
            }

            var (name, value) = Unquoted(word) switch
            {
                ['-', '-', .. var rest] when rest.Split('=', 2) is var parts =>
                    (Whole(parts[0]), parts.ElementAtOrDefault(1)),
                ['-', var letter, .. var rest] when s_letters.TryGetValue(letter, out var known) =>
                    (known, rest.Length > 0 ? rest : null),
                _ => ("", null),
            };
            if (value is null && word[0] == '-' && words.TryPeek(out var next) && next[0] != '-')
            {
                value = Unquoted(words.Dequeue());
            }

            var shown = Words.Shown(name.Length > 0 ? $"--{name}" : word);
            Add(new Source(name, shown, line, SpecNode.OfText(value ?? "")));
        }
    }

    private void Add(Source option)
    {
        all.Add(option);
        if (option.Name.Length == 0) return;
        ledger.Dropped(this[option.Name], $"Line {option.Line} replaces it.", changesOutcome: false);
        last[option.Name] = option;
    }

    [GeneratedRegex("""(?:"[^"]*"|'[^']*'|\S)+""", RegexOptions.NonBacktracking)]
    private static partial Regex Word();

    [GeneratedRegex("\"[^\"]*\"|'[^']*'", RegexOptions.NonBacktracking)]
    private static partial Regex Quoted();
}
