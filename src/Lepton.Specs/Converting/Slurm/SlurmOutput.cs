using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Writes the files that <c>--output</c> and <c>--error</c> name, and copies them to the task's log.</summary>
/// <remarks>
/// The script writes the files itself. A pipe to tee would lose its last lines, or stay open for as long as a process
/// that the script leaves behind.
/// </remarks>
internal sealed partial class SlurmOutput(SbatchOptions options, Draft draft, Ledger ledger)
{
    public static bool IsInside(string path) => path is [not ('/' or '~'), ..] && !path.Split('/').Contains("..");

    /// <returns>Lines for bash that run the command; null if the script has no such file.</returns>
    public List<string>? Convert(string command)
    {
        var (output, error) = (FileOf(options["output"]), FileOf(options["error"]));
        if ((output ?? error) is null) return null;
        var appends = options["open-mode"]?.Is("append") == true;
        ledger.Implied(options["open-mode"], "append", "truncate");
        var (lines, tails) = (new List<string>(), "");
        foreach (var (name, file) in new[] { ("output", output), ("error", error == output ? null : error) })
        {
            if (file is null) continue;
            lines.Add($"{name}={file}");
            lines.Add($"""mkdir -p -- "$(dirname -- "${name}")" && : {(appends ? ">>" : ">")}"${name}" || exit""");
            if (appends) lines.Add($"""{name}_size=$(wc -c <"${name}")""");
            var from = appends ? $"$(({name}_size + 1))" : "1";
            tails += $"""tail -c +{from} -f -s 0.2 --pid="$pid" -- "${name}" & """;
        }

        var toOutput = output is null ? ">&3" : ">>\"$output\"";
        var toError = options["error"] is null || error == output ? "2>&1" : error is null ? "" : "2>>\"$error\"";
        return
        [
            .. lines,
            "exec 3>&1; trap : TERM",
            $"(echo $BASHPID; exec {command} {toOutput} {toError} 3>&-) |",
            $"  (trap '' TERM; read -r pid; {tails}wait)",
            "exit \"${PIPESTATUS[0]}\"",
        ];
    }

    /// <summary>The name as a shell word; null if only the log gets the stream.</summary>
    private string? FileOf(Source? option)
    {
        if (option?.Text is not { } pattern) return null;
        // An image may lack bash or the tail of GNU.
        if (!IsInside(pattern) || draft.Has("run.image"))
        {
            ledger.Dropped(option, "The file is not written. Use `lepton logs`.", changesOutcome: false);
            return null;
        }

        ledger.Carried(option);
        return pattern.Contains('\\', StringComparison.Ordinal)
            ? ShellQuotes.Word(pattern.Replace("\\", "", StringComparison.Ordinal))
            : Part().Replace(pattern, Expanded);
    }

    private string Expanded(Match part)
    {
        var isArray = draft.Has("array.count");
        var (value, isNumber) = part.Groups["letter"].Value switch
        {
            "A" when isArray => ("$SLURM_ARRAY_JOB_ID", true),
            "A" or "j" or "J" => ("$SLURM_JOB_ID", true),
            "a" => (isArray ? "$SLURM_ARRAY_TASK_ID" : "4294967294", true),
            "n" or "t" => ("0", true),
            "N" => ("$SLURMD_NODENAME", false),
            "s" => ("batch", false),
            "u" => ("$USER", false),
            "x" => ("$SLURM_JOB_NAME", false),
            "%" => ("%", false),
            _ => (null, false),
        };
        return value is null ? ShellQuotes.Word(part.Value)
            : isNumber && part.Groups["width"].Value is [_, ..] width ? $"\"$(printf %0{width}d {value})\""
            : $"\"{value}\"";
    }

    [GeneratedRegex("%(?<width>[0-9]{0,2})(?<letter>.?)|[^%]+")]
    private static partial Regex Part();
}
