using Lepton.Model;

namespace Lepton.Scheduling.Queueing;

/// <summary>Finds the newest save of a gang without manifests for which every member's part is kept.</summary>
/// <remarks>
/// Two sets belong to one save if they began less than half an interval apart, which tolerates clock errors.
/// A member without such a set keeps its older one if it evidently took no part in the save.
/// </remarks>
internal static class CommonSave
{
    /// <summary>A member that has not begun to write so long after the others takes no part in their save.</summary>
    private static readonly TimeSpan s_longestDelay = TimeSpan.FromMinutes(1);

    /// <summary>The same for a member that has written files only at its start.</summary>
    private static readonly TimeSpan s_leastDelay = TimeSpan.FromSeconds(4);

    /// <summary>Returns the set of each member; null if this start has no such save.</summary>
    /// <param name="members">The usable spans of each member in one start of the gang, oldest first.</param>
    public static string?[]? Find(IReadOnlyList<IReadOnlyList<SetSpan>> members)
    {
        var saves = members.SelectMany(spans => spans).Select(span => span.Save).OfType<SaveTime>();
        if (saves.Any(save => save.IsShared))
        {
            if (members[0] is not [.., { Save.BeganAt: var at }]) return null;
            return [.. members.Select(own => own.LastOrDefault(span => span.Save?.BeganAt <= at)?.Reference)];
        }

        // After a success of all, no save is unfinished.
        if (members.All(own => own is [.., { HasCompleted: true, IsIdle: true }]) && members[0][^1].Save is not null)
        {
            return [.. members.Select(own => own[^1].Reference)];
        }

        foreach (var save in saves.OrderByDescending(save => save.BeganAt))
        {
            var parts = members.Select(spans => PartOf(save, spans)).TakeWhile(part => part is not null).ToList();

            // The first member of an elastic gang carries the files of those that have left, from its next save on.
            if (parts.Count < members.Count || parts[0] is { Members: > 0, Save: null, Reference: not null }) continue;
            return [.. parts.Select(part => part!.Reference)];
        }

        return null;
    }

    /// <param name="save">The part of the save that began last.</param>
    private static SetSpan? PartOf(SaveTime save, IReadOnlyList<SetSpan> spans)
    {
        if (spans.LastOrDefault(span => !(span.Save?.BeganAt > save.BeganAt)) is not { } held) return null;
        var (half, earlier) = (save.Interval / 2, save.BeganAt - held.Save?.BeganAt);
        if (earlier <= half && earlier <= held.Save!.Interval / 2) return held;

        // A member that writes twice as often as the others save, and has exited with 0, has no part to add.
        if (earlier <= half && held is { IsIdle: true, WasChanged: false } && held.Save!.Interval <= half) return held;

        var unchangedFor = held.Until - save.BeganAt;

        // A small file that has been open since long before the save is a log.
        if (held.WasChanged) return unchangedFor >= half || (held.IsIdle && unchangedFor <= -half) ? held : null;
        if (unchangedFor >= half || unchangedFor >= s_longestDelay || held.Reference is null) return held;

        // The member ended soon, so only the save before shows whether it takes part.
        var tookPart = save.IsFirst ? held.Save is null : earlier < save.Interval + half;
        if (held is { IsIdle: true, Save: null or { IsFirst: true } }) return held;
        var wasSetup = held.Save is { IsFirst: true } first && first.Interval * 4 < earlier;
        if (wasSetup && unchangedFor >= s_leastDelay) return held;
        return !tookPart && (held.HasCompleted || unchangedFor > -half) ? held : null;
    }
}
