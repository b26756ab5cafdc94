using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>What the scripts and variables of a SkyPilot task visibly do with one mount.</summary>
internal sealed partial class BucketUse
{
    private readonly List<string> written = [];
    private readonly List<string> others = [];

    /// <param name="task">The task.</param>
    /// <param name="path">A pattern for the path of the mount.</param>
    public BucketUse(Source task, string path)
    {
        var variables = (task["envs"]?.Fields ?? []).Select(variable => $"{variable.Name}={variable.Text}");
        var text = string.Join('\n', [.. variables, task["setup"]?.Text, task["run"]?.Text]);
        foreach (var use in new ForeignScript(text, 1).Find(new Regex($@"{path}[^\s;&|)<>]*")))
        {
            if (AfterMkdir().IsMatch(text, use.Index)) continue;
            var file = use.Value.Replace("\"", "", StringComparison.Ordinal).TrimEnd('\'', '/');
            (Target().IsMatch(text, use.Index) ? written : others).Add(file);
        }
    }

    public bool IsNamed => written.Count + others.Count > 0;

    public bool Writes => written.Count > 0;

    public bool OnlyWrites => Writes && others.Count == 0;

    /// <summary>It reads back what it writes, and nothing else.</summary>
    public bool Resumes => others.Count > 0 && !others.Except(written).Any();

    /// <summary>No other job has these paths.</summary>
    public bool IsOfOneJob => IsNamed
        && written.Concat(others).All(file => file.Contains("SKYPILOT_TASK_ID", StringComparison.Ordinal));

    /// <summary>A redirection, a file of touch or tee, the last word of a copy, or an option for outputs.</summary>
    [GeneratedRegex(
        """\G(?:(?<=(?:> {0,9}|\b(?:touch|tee) [^\n;&|<]{0,200}"""
        + @"|(?<![a-z])(?:out|save(?!d))[\w.-]{0,40}=|\s--(?:[\w-]{0,40}[-_])?(?:out|save(?!d))[\w-]{0,40} {1,9})"
        + """["']?)|(?<=\b(?:cp|mv|rsync) [^\n;&|]{1,200} ["']?)(?=[^\s;&|]+ *(?:[\n;&|]|\z)))""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Target();

    [GeneratedRegex(@"\G(?<=\bmkdir [^\n;&|]{0,200})")]
    private static partial Regex AfterMkdir();
}
