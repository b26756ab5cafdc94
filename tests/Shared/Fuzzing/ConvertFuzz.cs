using System.Text;
using System.Text.RegularExpressions;
using Lepton.Specs;

namespace Lepton.Tests.Shared.Fuzzing;

/// <summary>
/// Converts damaged files by seed. The converter never throws, and the reader accepts what it writes. Nothing is
/// dropped in silence: if a value is changed and the spec stays the same, a note must name the line of that value.
/// </summary>
internal sealed partial class ConvertFuzz
{
    private static readonly SpecContext s_folder = new() { BaseFolder = "/specs" };

    private static readonly string[] s_values =
    [
        "", "0", "-1", "1", "7", "0.5", "2147483647", "99999999999999999999", "1e9", "null", "true",
        "[]", "{}", "[a, 1]", "9999999T", "1-9:2,20", "2-4",
        "{a: {b: 1}}", "[[a]]", "a b", "\"a\\nb\"", "${index}", "$(TO)", "$$", "'", "é\u2028",
        "gpu:2,tmp:1", "LEPTON_X", "*a", "&a b", "~/x", "/a/../b", "A100:0.5", "999-23:59:59", new('x', 300),
    ];

    private static readonly string[] s_directives =
    [
        "--ntasks=3", "--gpus=5", "--gpus-per-task=v100:2", "--mem-per-gpu=3G", "--array=0-9:3", "--nodes=3", "--mem=5",
        "--nodelist=n01", "--requeue", "--no-requeue", "--frobnicate=1", "-c 3", "stray", "--export=ALL,A=1",
    ];

    public int Cases { get; private set; }

    public int Converted { get; private set; }

    /// <summary>How many values were changed to see whether the converter looks at them.</summary>
    public int Probes { get; private set; }

    public List<string> Failures { get; } = [];

    public void Run(int seed, int cases)
    {
        var random = new Random(seed);
        for (var i = 0; i < cases; i++)
        {
            var lines = ForeignFiles.All[random.Next(ForeignFiles.All.Length)].Split('\n').ToList();
            for (var changes = random.Next(1, 4); changes > 0; changes--) Damage(lines, random);
            Check(lines, [random.Next(lines.Count), random.Next(lines.Count)]);
        }
    }

    /// <param name="lines">The file.</param>
    /// <param name="probed">The indexes of the lines whose values are changed, one at a time.</param>
    public void Check(IReadOnlyList<string> lines, IEnumerable<int> probed)
    {
        Cases++;
        if (Convert(lines) is not { Yaml: { } yaml } before) return;
        Converted++;
        foreach (var at in probed)
        {
            if (Value().Match(lines[at]) is not { Success: true } value || Continues(lines, at)) continue;
            Probes++;
            var other = char.IsAsciiDigit(value.Groups[2].Value[0]) ? "3" + value.Groups[2] : value.Groups[2] + "q";
            var after = Convert([.. lines.Select((line, i) => i == at ? value.Groups[1] + other : line)]);
            if (after?.Yaml is null || Body(after.Yaml) != Body(yaml) || Names(after, at + 1)) continue;
            Failures.Add($"Line {at + 1} is dropped in silence:\n{string.Join('\n', lines)}\n{before.Yaml}");
        }
    }

    /// <summary>A line that is indented below a scalar is part of it, and notes name where a scalar begins.</summary>
    private static bool Continues(IReadOnlyList<string> lines, int at)
    {
        static int Indent(string line) => line.Length - line.TrimStart(' ').Length;
        var above = lines.Take(at).LastOrDefault(line => Indent(line) < Indent(lines[at])) ?? "";
        var isItemOfMap = above.TrimStart().StartsWith('-') && above.Contains(": ", StringComparison.Ordinal)
            && Indent(lines[at]) == Indent(above) + 2;
        return above.Trim().Length > 0 && !above.EndsWith(':') && !isItemOfMap;
    }

    private static bool Names(Conversion conversion, int line) =>
        conversion.Notes.Any(note => note.Line <= line && line <= note.LastLine);

    private static string Body(string yaml) => string.Join('\n', yaml.Split('\n').SkipWhile(l => l.StartsWith('#')));

    private static void Damage(List<string> lines, Random random)
    {
        var at = random.Next(lines.Count);
        var (line, value) = (lines[at], s_values[random.Next(s_values.Length)]);
        var indent = line[..^line.TrimStart(' ', '-').Length].Replace('-', ' ');
        switch (random.Next(8))
        {
            case 0:
                lines.RemoveAt(at);
                break;
            case 1:
                lines.Insert(random.Next(lines.Count), line);
                break;
            case 2:
                lines[at] = line.Insert(random.Next(line.Length + 1), value);
                break;
            case 3 or 4 when lines[0].StartsWith("#!", StringComparison.Ordinal):
                lines.Insert(1, $"#SBATCH {s_directives[random.Next(s_directives.Length)]}");
                break;
            case 3 or 4:
                lines.Insert(at + 1, $"{indent}field{random.Next(9)}: {value}");
                break;
            default:
                if (Value().Match(line) is { Success: true } found) lines[at] = found.Groups[1] + value;
                break;
        }
    }

    private Conversion? Convert(IReadOnlyList<string> lines)
    {
        var text = string.Join('\n', lines);
        try
        {
            var conversion = SpecConverter.Convert(Encoding.UTF8.GetBytes(text), "fuzz");
            var errors = conversion.Yaml is { } yaml ? SpecReader.Read(yaml, SpecFormat.Yaml, s_folder).Errors : [];
            if (!errors.IsEmpty) Failures.Add($"The spec is refused: {errors[0]}\n{text}\n{conversion.Yaml}");
            if (conversion.Yaml is null == conversion.Errors.IsEmpty) Failures.Add($"No spec and no error:\n{text}");
            return conversion;
        }
        catch (Exception failure)
        {
            Failures.Add($"{failure}\n{text}");
            return null;
        }
    }

    [GeneratedRegex(@"\A(#SBATCH --[\w-]+=| *(?:- )?[\w./]+: | *- )([^|#\s][^#]*)\z")]
    private static partial Regex Value();
}
