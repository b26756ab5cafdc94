namespace Lepton.Agent.Keeping;

/// <summary>
/// The empty file in an attempt's folder that says that the attempt is paused, and by its time since when. Agent,
/// keeper and guard all set it.
/// </summary>
/// <remarks>
/// Whoever freezes sets the mark afterwards, and whoever thaws renames it beforehand. So however the two overlap, or
/// die half way, no frozen attempt is without a mark.
/// </remarks>
internal sealed class PauseMark(string folder)
{
    public const string Name = "paused";

    /// <summary>The script beside the mark that pauses a container.</summary>
    public const string ScriptName = "pause";

    public bool IsSet => File.Exists(Paused) || File.Exists(Resuming);

    /// <summary>How long ago the mark was set; null: it is not set.</summary>
    public TimeSpan? Age => AgeOf(Paused) ?? AgeOf(Resuming);

    private string Paused => Path.Combine(folder, Name);

    private string Resuming => Path.Combine(folder, "resuming");

    /// <summary>A mark that is set already keeps its time.</summary>
    public void Set() => Try(() => File.OpenHandle(Paused, FileMode.OpenOrCreate, FileAccess.Write).Dispose());

    public void BeginClearing() => Try(() => File.Move(Paused, Resuming, overwrite: true));

    public void Clear() => Try(() => File.Delete(Resuming));

    private static TimeSpan? AgeOf(string path)
    {
        var file = new FileInfo(path);
        if (!file.Exists) return null;
        var age = DateTime.UtcNow - file.LastWriteTimeUtc;
        return age > TimeSpan.Zero ? age : TimeSpan.Zero;
    }

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // A disk that takes nothing must not keep a task from being frozen or thawed.
        }
    }
}
