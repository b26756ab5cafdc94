using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Linux;

namespace Lepton.Agent.Checkpoints;

/// <summary>What a list of files does not say about a checkpoint folder.</summary>
/// <param name="Empty">See <see cref="CheckpointIndex.EmptyFolders"/>.</param>
/// <param name="Deleted">See <see cref="CheckpointIndex.Deleted"/>.</param>
internal sealed record FolderShape(Dictionary<string, long> Empty, List<string> Deleted)
{
    public static FolderShape None => new([], []);

    /// <summary>Stores the names that came with the job. The call comes before a checkpoint is laid out.</summary>
    public static void RecordJobFiles(AttemptFolder folder)
    {
        List<string> names = [.. folder.Confine(folder.Checkpoint).Entries().Select(NameOf)];
        if (names.Count > 0) folder.SaveJobFiles(names);
    }

    public static FolderShape Of(AttemptFolder folder)
    {
        var (names, folders) = (new HashSet<string>(), new Dictionary<string, long>());
        foreach (var entry in folder.Confine(folder.Checkpoint).Entries())
        {
            names.Add(NameOf(entry));
            folders.Remove(Path.GetDirectoryName(entry.Name)!);
            if (entry.Kind == FileKind.Folder) folders[entry.Name] = entry.ReadState()?.WrittenAt ?? 0;
        }

        var gone = folder.ReadJobFiles().Except(names).ToHashSet();
        var topmost = gone.Where(name => !gone.Contains($"{Path.GetDirectoryName(name.TrimEnd('/'))}/"));
        return new(folders, [.. topmost.Order(StringComparer.Ordinal)]);
    }

    /// <summary>Deletes what the program had deleted of the job's files.</summary>
    public static void Delete(AttemptFolder folder, IEnumerable<string> deleted)
    {
        foreach (var name in folder.ReadJobFiles().Intersect(deleted))
        {
            Deletions.Delete(folder.Confine(Path.Join(folder.Checkpoint, name.TrimEnd('/'))), WhyDeleted.Replaced);
        }
    }

    public bool IsLike(FolderShape other) =>
        Deleted.SequenceEqual(other.Deleted) && Empty.Keys.ToHashSet().SetEquals(other.Empty.Keys);

    private static string NameOf(ConfinedFolder.Entry entry) => entry.Name + (entry.Kind == FileKind.Folder ? "/" : "");
}
