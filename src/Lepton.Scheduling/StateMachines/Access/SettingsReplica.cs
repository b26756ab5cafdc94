using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Access;

/// <summary>A region's copy of the fleet's settings. It travels in the messages of the keys.</summary>
internal sealed class SettingsReplica
{
    private readonly Dictionary<RegionId, ulong?> _heard = [];

    public SettingsRecord Record { get; private set; } = SettingsRecord.Empty;

    /// <returns>True if the record has changed.</returns>
    public bool Merge(ImmutableArray<SettingsVersion> versions)
    {
        var before = Record;
        Record = before.Merge(versions);
        return Record != before;
    }

    /// <summary>Notes what another region has answered, and merges its versions.</summary>
    public bool Hear(RegionId region, KeysKnown known)
    {
        _heard[region] = known.SettingsState;
        return Merge(known.Settings);
    }

    /// <summary>Adds the settings to the answer for a caller that has asked for them.</summary>
    public KeysKnown Answer(KeysKnown known, AskKeys ask, IEnumerable<RegionId> others) =>
        ask.KnownSettings is not { } state ? known : known with
        {
            SettingsState = Record.State,
            Settings = state == Record.State ? default : Record.Versions,
            Unconfirmed = Record.Head is null
                ? default
                : [.. others.Where(other => _heard.GetValueOrDefault(other) != Record.State)],
        };

    /// <summary>Refuses a version that does not follow the one in force.</summary>
    public Refused? Refusal(SettingsVersion version) =>
        Record.Head is not { } head || head.Id == version.Parents.FirstOrDefault()
        || Record.Find(version.Id) is not null
            ? null
            : new Refused(
                RefusalCode.Conflict,
                $"{head.By} has applied version {head.Number} in the meantime. Nothing was changed.",
                "Look at the difference again, then apply yours.");
}
