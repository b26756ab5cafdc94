using System.Globalization;
using Lepton.Linux;

namespace Lepton.Agent.Attempts;

/// <summary>Why the agent deletes files that a task may have written. There is no other reason.</summary>
internal enum WhyDeleted
{
    /// <summary>The region has them, or they are held under another name. The rest can be made again.</summary>
    Uploaded,

    /// <summary>They were fetched for the task, or no program has run in their folder.</summary>
    Remakable,

    /// <summary>A newer save has removed them, or nobody resumes from their checkpoint any more.</summary>
    Replaced,

    /// <summary>A person, or an operator's rule, has deleted their job or its working files.</summary>
    Ordered,

    /// <summary>The spec says <c>keepWorkingFiles: false</c>, or the task is a replica.</summary>
    NotKept,
}

/// <summary>The only code of the agent that deletes the folders of attempts, or held files.</summary>
internal static class Deletions
{
    /// <summary>The file in the state folder with a line for each deletion that may have taken an only copy.</summary>
    public const string RecordName = "deletions.log";

    private static readonly Lock s_record = new();

    /// <summary>Deletes a folder of which another copy exists, or can be made.</summary>
    /// <exception cref="IOException">A part of it stays.</exception>
    public static void Delete(ConfinedFolder folder, WhyDeleted why)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(TakesOnlyCopy(why), true, nameof(why));
        folder.Delete();
    }

    /// <summary>Like <see cref="Delete(ConfinedFolder, WhyDeleted)"/>, but what cannot be deleted stays.</summary>
    public static void TryDelete(ConfinedFolder folder, WhyDeleted why)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(TakesOnlyCopy(why), true, nameof(why));
        folder.TryDelete();
    }

    /// <summary>Does the same for one file in a folder.</summary>
    public static void TryDelete(ConfinedFolder folder, string name, WhyDeleted why)
    {
        ArgumentOutOfRangeException.ThrowIfEqual(TakesOnlyCopy(why), true, nameof(why));
        try
        {
            folder.MakeWay(name);
        }
        catch (IOException)
        {
            // It goes with its folder.
        }
    }

    /// <summary>Deletes a folder for any reason. The record follows, because a full disk has no space before.</summary>
    /// <param name="what">Names the files, and who has ordered it.</param>
    /// <exception cref="IOException">A part of it stays.</exception>
    public static void Delete(ConfinedFolder folder, WhyDeleted why, string stateFolder, string what)
    {
        var failure = folder.TryDelete();
        if (TakesOnlyCopy(why)) Record(stateFolder, why, what);
        if (failure is not null) throw failure;
    }

    private static bool TakesOnlyCopy(WhyDeleted why) => why is WhyDeleted.Ordered or WhyDeleted.NotKept;

    private static void Record(string stateFolder, WhyDeleted why, string what)
    {
        var line = string.Create(CultureInfo.InvariantCulture, $"{DateTime.UtcNow:s}Z {why} {what}");
        try
        {
            lock (s_record) File.AppendAllLines(Path.Combine(stateFolder, RecordName), [line]);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            Console.Error.WriteLine($"deleted: {line}");
        }
    }
}
