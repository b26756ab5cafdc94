namespace Lepton.Contracts;

/// <summary>Where a file came from that lay in the checkpoint folder when the attempt began.</summary>
internal enum FileOrigin
{
    /// <summary>It came with the job's files, or another member of the gang keeps it.</summary>
    Other,
    Own,

    /// <summary>A member that has left the gang wrote it, and this one keeps it.</summary>
    Inherited,
}

/// <summary>The set of one member, and what it is to the member that restores it.</summary>
internal sealed record MemberSet(string Reference, CheckpointIndex Index, FileOrigin Origin);

/// <summary>The content that one shared folder would have after the members of a gang saved these sets.</summary>
internal sealed record MergedSets(List<(CheckpointFile File, MemberSet From)> Files, List<CheckpointLink> Links)
{
    /// <summary>The files that are not behind a link, in the order in which they were written.</summary>
    public List<(CheckpointFile File, string Set)> Plain()
    {
        var linked = Links.Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from one in Files
               where !CheckpointIndex.Above(one.File.Name).Any(linked.Contains)
               orderby one.File.WrittenAt ?? long.MaxValue
               select (one.File, one.From.Reference),
        ];
    }

    /// <summary>Of files with one name, the member's own wins, and then that of the lowest rank.</summary>
    /// <param name="sets">In the order of ranks.</param>
    public static MergedSets Of(IReadOnlyList<MemberSet> sets)
    {
        var removed = sets.SelectMany(set => set.Index.Removed ?? new Dictionary<string, long>())
            .AggregateBy(folder => folder.Key, 0L, (newest, folder) => Math.Max(newest, folder.Value)).ToDictionary();
        var ordered = sets.OrderBy(set => set.Origin != FileOrigin.Own).ToList();
        var all = ordered.SelectMany(set => set.Index.Files.Select(file => (File: file, From: set)));
        var (merged, files, folders) = (new MergedSets([], []), new HashSet<string>(), new HashSet<string>());
        foreach (var (file, from) in all.OrderBy(one => one.File.IsInherited))
        {
            var above = CheckpointIndex.Above(file.Name).SkipLast(1).ToList();
            var wasRemoved = above.Exists(name => removed.TryGetValue(name, out var at) && file.WrittenAt < at);
            var isTaken = folders.Contains(file.Name) || above.Exists(files.Contains);
            if ((wasRemoved && sets.Count > 1) || isTaken || !files.Add(file.Name)) continue;
            folders.UnionWith(above);
            merged.Files.Add((file, from));
        }

        var links = ordered.SelectMany(set => set.Index.Links ?? []).DistinctBy(link => link.Name).ToList();
        var names = links.Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        merged.Links.AddRange(links.Where(link => !CheckpointIndex.Above(link.Name).SkipLast(1).Any(names.Contains)));
        return merged;
    }
}
