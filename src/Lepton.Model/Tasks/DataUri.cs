namespace Lepton.Model;

internal enum DataScheme
{
    /// <summary>The text has no scheme, so it is no URI.</summary>
    None,

    /// <summary><c>file://</c> names a path on the machines of one region.</summary>
    File,

    /// <summary><c>artifact:</c> names content by its SHA-256.</summary>
    Artifact,

    /// <summary>Lepton does not support the scheme.</summary>
    Unknown,
}

/// <summary>The URI of a task's input or files. Schemes are not case-sensitive.</summary>
/// <remarks>Parsing never fails and allocates nothing. The spec reader decides what a user may write.</remarks>
internal readonly record struct DataUri
{
    public const string FilePrefix = "file://";

    private const string ArtifactPrefix = "artifact:";
    private const string LocalHost = "localhost/";

    private DataUri(DataScheme scheme, string text) => (Scheme, Text) = (scheme, text);

    public DataScheme Scheme { get; }

    public string Text { get; }

    /// <summary>The scheme as it was written, with its colon; empty if there is none.</summary>
    public string SchemeText => Text[..SchemeLength(Text)];

    /// <summary>The hash in an artifact's URI, in lower case and without slashes; otherwise null.</summary>
    public string? Sha256 =>
        Scheme == DataScheme.Artifact ? Text[ArtifactPrefix.Length..].Trim('/').ToLowerInvariant() : null;

    /// <summary>Whether the URI is <c>artifact:</c> with 64 hex digits and nothing else.</summary>
    public bool IsExactArtifact => Scheme == DataScheme.Artifact
        && Text[ArtifactPrefix.Length..] is { Length: 64 } digits && digits.All(char.IsAsciiHexDigit);

    /// <summary>What follows <c>file://</c> or <c>file://localhost</c>, unescaped; null for other schemes.</summary>
    /// <remarks>A path that does not start with a slash is relative, or starts with the name of another host.</remarks>
    public string? Path
    {
        get
        {
            if (Scheme != DataScheme.File) return null;
            var rest = Text.AsSpan(FilePrefix.Length);
            var isLocalHost = rest.StartsWith(LocalHost, StringComparison.OrdinalIgnoreCase);
            return Uri.UnescapeDataString(isLocalHost ? rest[(LocalHost.Length - 1)..] : rest);
        }
    }

    public static DataUri Parse(string text) => new(
        text.StartsWith(FilePrefix, StringComparison.OrdinalIgnoreCase) ? DataScheme.File
        : text.StartsWith(ArtifactPrefix, StringComparison.OrdinalIgnoreCase) ? DataScheme.Artifact
        : SchemeLength(text) > 0 ? DataScheme.Unknown
        : DataScheme.None,
        text);

    public override string ToString() => Text;

    private static int SchemeLength(string text)
    {
        if (text.Length == 0 || !char.IsAsciiLetter(text[0])) return 0;
        var end = 1;
        while (end < text.Length && (char.IsAsciiLetterOrDigit(text[end]) || text[end] is '+' or '.' or '-')) end++;
        return end < text.Length && text[end] == ':' ? end + 1 : 0;
    }
}
