using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Notes on launchers that do not join the other members of their gang.</summary>
internal static partial class LauncherRemarks
{
    public static void Add(RunDocument? run, SpecPath at, NoteList notes)
    {
        var program = run?.Script ?? string.Join(' ', run?.Command ?? run?.EntryPointArgs ?? []);
        at = at.Field("run").Field(run?.Script is not null ? "script" : run?.Command is null ? "args" : "command");
        foreach (var line in program.Replace("\\\n", " ", StringComparison.Ordinal).Split('\n'))
        {
            if (line.TrimStart().StartsWith('#')) continue;
            if (LocalTorchrun().Match(line) is { Success: true } found)
            {
                notes.Add(
                    at, $"with {Words.Shown(found.Groups[1].Value)}, each member trains alone or waits for ever.",
                    "Remove that option: torchrun finds the gang by itself.");
            }
            else if (OtherLauncher().Match(line) is { Success: true } other && !NamesNodes().IsMatch(line))
            {
                notes.Add(
                    at, $"{other.Groups[1].Value} does not find the other members, so each would train alone.",
                    "Start the program with torchrun.");
            }
        }
    }

    [GeneratedRegex(
        @"\b(?:torchrun|torch\.distributed\.(?:run|launch))\b[^;&|]*? (--standalone|--nnodes[= ]1"
        + @"|--(?:rdzv[-_]endpoint|master[-_]addr)[= ]""?(?:localhost|127\.0\.0\.1)\S*)(?:\s|$)",
        RegexOptions.NonBacktracking)]
    private static partial Regex LocalTorchrun();

    /// <summary>The word must be the command, because it is also a package and the value of options.</summary>
    [GeneratedRegex(
        @"(?:^|[;&|(]|\b(?:exec|s?run|time|env|nohup) | -l?c )\s*(?:\w+=\S* +)*(?:\S*/)?"
        + @"(deepspeed|colossalai run|fabric run) ",
        RegexOptions.NonBacktracking)]
    private static partial Regex OtherLauncher();

    [GeneratedRegex(@"--(?:node[-_]rank|host)| -H ")]
    private static partial Regex NamesNodes();
}
