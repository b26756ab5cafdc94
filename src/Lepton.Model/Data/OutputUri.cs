namespace Lepton.Model;

/// <summary>Names outputs of another job's task: <c>output:TASK</c> or <c>output:TASK:PATH</c>.</summary>
/// <param name="Path">A file or a folder; empty for all outputs.</param>
internal readonly record struct OutputUri(string Task, string Path)
{
    private const string Scheme = "output:";

    /// <summary>Returns null for another scheme.</summary>
    public static OutputUri? Parse(string text)
    {
        if (!text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return null;
        var parts = text[Scheme.Length..].Split(':', 2);
        return new(parts[0], parts.ElementAtOrDefault(1) ?? "");
    }

    public override string ToString() => Path == "" ? Scheme + Task : $"{Scheme}{Task}:{Path}";
}
