namespace Lepton.Cli.Replaying;

/// <summary>A text with jobs, nodes or events.</summary>
internal sealed record HistorySource(string Name, Func<TextReader> Open)
{
    /// <summary>The name without its folder and endings.</summary>
    public string Stem => Path.GetFileName(Name).Split('.')[0];

    /// <summary>A pipe, or a file that may be compressed. A byte order mark may name its encoding.</summary>
    public static HistorySource OfFile(string path) =>
        new(path, () => new StreamReader(CompressedInput.Open(File.OpenRead(path))));

    /// <exception cref="UsageException">The text cannot be read.</exception>
    public void Read(Action<TextReader> read)
    {
        if (Name == "") throw new UsageException("The name of a file is empty.");
        try
        {
            using var text = Open();
            read(text);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new UsageException($"'{Name}' cannot be read: {e.Message}");
        }
    }
}
