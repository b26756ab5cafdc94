using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>Fields that every converter fills in the same way.</summary>
internal sealed partial class CommonFields(Draft draft, Ledger ledger)
{
    private const int NameChars = 63;
    private const int ServiceNameChars = 40;
    private const long Mebibyte = 1 << 20;

    /// <summary>A name in the letters that jobs and secrets may have; empty if it has none of them.</summary>
    public static string Slug(string name)
    {
        var slug = OtherLetters().Replace(name.ToLowerInvariant(), "-").Trim('-');
        return slug[..Math.Min(slug.Length, NameChars)].TrimEnd('-');
    }

    public void Header(string kind, Source? name, string fallback)
    {
        var most = kind == "Service" ? ServiceNameChars : NameChars;
        draft.Set("apiVersion", "lepton.dev/v1");
        draft.Set("kind", kind);
        var slug = new[] { name?.Text ?? "", fallback, "job" }.Select(Slug).First(text => text.Length > 0);
        slug = slug[..Math.Min(slug.Length, most)].TrimEnd('-');
        draft.Set("name", slug, name);
        if (name?.Text != slug) ledger.Changed(name, $"The name is {slug}: it holds up to {most} of a-z, 0-9 and -.");
    }

    public void Queue(Source? queue)
    {
        draft.Copy("queue", queue);
        if (queue?.Text is null) return;
        ledger.Changed(queue, "It names a queue now. Remove `queue` if the fleet has none of this name.");
    }

    public void Memory(decimal bytes, params Source?[] from)
    {
        var mebibytes = (long)Math.Ceiling(Math.Min(bytes, long.MaxValue / 2) / Mebibyte);
        var text = SizeText.Format(mebibytes * Mebibyte);
        draft.Set("resources.memory", text, from);
        if (mebibytes * Mebibyte != bytes) ledger.Changed(from[0], $"The memory of a task is rounded to {text}.");
    }

    /// <summary>Retries programs that fail, beside the causes that Lepton retries by itself.</summary>
    public void RetryFailures(int? most, params Source?[] from)
    {
        if (most is { } count) draft.Set("retry.max", count, from);
        var causes = Draft.Texts("exitNonZero", "outOfMemory", "nodeLost", "leaseExpired", "deviceFault");
        if (most != 0) draft.Set("retry.on", causes, most is null ? from : []);
    }

    public void Secret(string variable, string name, Source about, params Source?[] from)
    {
        var secret = Slug(name);
        draft.SetIn("run.secrets", variable, secret, from);
        ledger.Changed(about, $"The value comes from a secret. Store it with `lepton secret set {secret}`.");
    }

    /// <summary>Names the defaults of Lepton, which are smaller than those of the other systems.</summary>
    /// <param name="text">The file. The defaults are enough for shell commands, but not for most runtimes.</param>
    public void NoteDefaults(string text)
    {
        string[] withMemory = ["memory", "gpus", "accelerators", "wholeNode"];
        if (withMemory.Any(name => draft.Has($"resources.{name}"))) return;
        var also = draft.Has("resources.cpus") ? "" : " and 1 cpu";
        var which = draft.Step is { } step ? $"The step {step}" : "Each task";
        ledger.Note(
            0, isDropped: false, "memory", $"{which} gets 512MiB{also}. Ask for more under resources.",
            changesOutcome: Runtime().IsMatch(text));
    }

    [GeneratedRegex(@"\b(?:python[\d.]*|torchrun|Rscript|julia|java|matlab|dotnet|vllm)\b|\.py\b")]
    private static partial Regex Runtime();

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex OtherLetters();
}
