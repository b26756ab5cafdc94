using System.Text.RegularExpressions;
using Lepton.Linux;

namespace Lepton.Agent.Checkpoints;

/// <summary>Tells the logs in a checkpoint folder from the files of its saves.</summary>
/// <remarks>A log is known by its name, or is a text file that only ever grows.</remarks>
internal sealed partial class LogFiles
{
    private const int AppendsOfLog = 3, Rewritten = -1;

    private readonly Dictionary<string, (FileState State, int Appends)> _texts = new(StringComparer.Ordinal);

    /// <summary>Whether a tracker has written the file. No program resumes from these.</summary>
    public static bool IsOfTracker(string name) => TrackerName().IsMatch(name);

    public static bool HasLogName(string name) => IsOfTracker(name) || LogName().IsMatch(name);

    public bool IsLog(CheckpointPart part)
    {
        if (HasLogName(part.Name)) return true;
        if (!TextName().IsMatch(part.Name) || StateName().IsMatch(part.Name)) return false;
        lock (_texts)
        {
            var (before, appends) = _texts.GetValueOrDefault(part.Name, (part.State, 0));
            if (before != part.State && appends is >= 0 and < AppendsOfLog)
            {
                var hasGrown = part.State.Inode == before.Inode && part.State.SizeBytes > before.SizeBytes;
                appends = hasGrown ? appends + 1 : Rewritten;
            }

            _texts[part.Name] = (part.State, appends);
            return appends == AppendsOfLog;
        }
    }

    [GeneratedRegex(@"tfevents[^/]*$|(^|/)(wandb/|\.hydra/|mlruns/.*/(metrics|params|tags)/|hparams\.yaml$)|\.lock$")]
    private static partial Regex TrackerName();

    [GeneratedRegex(
        @"\.(log(\.\d+)?|out|err)$|(^|[-_./])(logs?|logging|metrics|history|stdout|stderr)"
        + @"($|([-_.\d/][^/]*)?\.(txt|csv|tsv|jsonl)$)",
        RegexOptions.IgnoreCase)]
    private static partial Regex LogName();

    [GeneratedRegex(@"\.(txt|csv|tsv|jsonl|ndjson)$", RegexOptions.IgnoreCase)]
    private static partial Regex TextName();

    [GeneratedRegex("model|weight|state|ckpt|checkpoint|optim|shard|step", RegexOptions.IgnoreCase)]
    private static partial Regex StateName();
}
