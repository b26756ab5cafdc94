using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Texts of another kind that people hand over as a spec: named once, in place of an error for each of their lines.</summary>
internal static partial class ForeignText
{
    private const string Convert = "`lepton convert FILE` turns it into one.";

    /// <summary>How lines for the scheduler begin in batch scripts, and whose they are.</summary>
    private static readonly (string Mark, string System)[] Batch = [("#SBATCH", "Slurm"), ("#PBS", "PBS"), ("#BSUB", "LSF"), ("#$ -", "Grid Engine")];

    /// <summary>True, with an error, where the text is none that a parser should see.</summary>
    public static bool Is(string text, ErrorList errors)
    {
        if (IsFenced(text, errors)) return true;
        if (text.Contains("apiVersion", StringComparison.Ordinal)) return false;
        foreach (var (mark, system) in Batch)
        {
            if (!text.Contains(mark, StringComparison.Ordinal)) continue;
            var line = Array.FindIndex(text.Split('\n'), l => l.StartsWith(mark, StringComparison.Ordinal));
            if (line < 0) continue;
            errors.Add(
                SpecPath.Root, new(line + 1, 1), $"This is a batch script of {system}, not a job spec.",
                system == "Slurm"
                    ? Convert
                    : $"Put its commands under run.script of a spec, and what {mark.Split(' ')[0]} asks for under "
                        + "resources and timeLimit.");
            return true;
        }

        if (NomadJob().Match(text) is { Success: true } job)
        {
            errors.Add(
                SpecPath.Root, new(text.AsSpan(0, job.Index).Count('\n') + 1, 1),
                "This is a job file of Nomad, not a job spec.",
                "Put the command of its task under run of a spec, and its needs under resources.");
            return true;
        }

        if (text.StartsWith("#!", StringComparison.Ordinal))
            errors.Add(
                SpecPath.Root, new(1, 1), "This is a script, not a job spec.",
                "Run it with `lepton run`, or put it under run.script of a spec.");
        return errors.Any;
    }

    /// <summary>True, with an error for each, where the first or the last line was copied along with a code block.</summary>
    public static bool IsFenced(string text, ErrorList errors)
    {
        if (!text.Contains("```", StringComparison.Ordinal)) return false;
        var lines = text.Split('\n');
        var (first, last) = (Array.FindIndex(lines, l => !string.IsNullOrWhiteSpace(l)), Array.FindLastIndex(lines, l => !string.IsNullOrWhiteSpace(l)));
        foreach (var at in new[] { first, last }.Distinct())
        {
            if (lines[at].TrimStart().StartsWith("```", StringComparison.Ordinal))
                errors.Add(
                    SpecPath.Root, new(at + 1, 1),
                    $"Line {at + 1} is {Words.Shown(lines[at].Trim())}, the fence of a code block in Markdown.",
                    "Remove the line.");
        }

        return errors.Any;
    }

    /// <summary>
    /// True, with an error, for what another system reads: its fields would all be refused one by one.
    /// </summary>
    public static bool IsOfAnother(SpecNode root, ErrorList errors) =>
        IsManifest(root, errors) || IsTaskOfSkyPilot(root, errors);

    private static bool IsManifest(SpecNode root, ErrorList errors)
    {
        if (root.Find("apiVersion")?.Value is not { } version || version.Text.Contains("lepton", StringComparison.OrdinalIgnoreCase)) return false;
        if (root.Find("metadata") is null && root.Find("spec") is null && root.Find("items") is null) return false;
        errors.Add(
            SpecPath.Root.Field("apiVersion"), version.Mark, $"This is a manifest of Kubernetes (apiVersion {Words.Shown(version.Text)}), not a job spec.",
            root.Find("kind")?.Value.Text is "Job" or "TrainJob" or "PyTorchJob" or "TFJob"
                ? Convert
                : "Use `apiVersion: lepton.dev/v1`, with name, run and resources at the top level.");
        return true;
    }

    private static bool IsTaskOfSkyPilot(SpecNode root, ErrorList errors)
    {
        if (root.Find("apiVersion") is not null || root.Find("kind") is not null) return false;
        var isOne = root.Find("run") is { Value.Kind: NodeKind.Text } && root.Fields.Any(
            f => f.Name is "setup" or "num_nodes" or "file_mounts" or "envs" or "workdir" or "resources");
        if (!isOne) return false;
        errors.Add(
            SpecPath.Root, root.Mark, "This looks like a task of SkyPilot, not like a job spec.", Convert);
        return true;
    }

    /// <summary>The first line where something that only looks like a blank indents, or stands behind a name; null: none does.</summary>
    public static (int Line, char Blank)? FalseBlank(string text)
    {
        if (FalseBlankRegex().Match(text) is not { Success: true } found) return null;
        return (text.AsSpan(0, found.Index).Count('\n') + 1, found.Groups["blank"].Value[0]);
    }

    public static bool IsFalseBlank(char c) => c is '\u00a0' or (>= '\u2000' and <= '\u200a') or '\u202f' or '\u205f' or '\u3000';

    [GeneratedRegex(@"^job[ \t]+(""[^""\n]*""|[\w-]+)[ \t]*\{", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex NomadJob();

    [GeneratedRegex(@"^ *([\w.]+:|-)?(?<blank>[\u00a0\u2000-\u200a\u202f\u205f\u3000])", RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex FalseBlankRegex();
}
