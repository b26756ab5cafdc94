using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Reads the record of the fleet's settings, and merges it with those of the other regions at once.</summary>
internal sealed class RecordExchange(RegionDirectory directory, MachineAsker asker)
{
    private Address Own => Address.Access(directory.Self);

    public async Task<SettingsRecord> Read(CancellationToken cancel) =>
        SettingsRecord.Empty.Merge((await Known(cancel)).Settings);

    /// <exception cref="LeptonException">Another version has come first, or the store takes nothing.</exception>
    public Task Add(SettingsVersion version, CancellationToken cancel) =>
        asker.Ask<Ack>(Own, new AddSettings(version), cancel);

    /// <summary>Afterwards, this region and all that answer have the same record.</summary>
    public async Task<ExchangedRecord> Exchange(CancellationToken cancel)
    {
        var known = await Known(cancel);
        var (own, ask) = (SettingsRecord.Empty.Merge(known.Settings), new AskKeys(known.State));
        var others = directory.Regions.Select(region => region.Region).Where(one => one != directory.Self).ToList();
        var answers = others.Zip(await Task.WhenAll(others.Select(region =>
            asker.Try<KeysKnown>(Address.Access(region), ask with { KnownSettings = own.State }, cancel)))).ToList();
        var record = answers.Aggregate(own, (merged, one) => merged.Merge(one.Second?.Settings ?? default));
        var share = new ShareKeys([]) { Settings = record.Versions };
        if (record != own) await asker.Ask<Ack>(Own, share, cancel);
        await Task.WhenAll(
            from answer in answers
            where answer.Second?.SettingsState is { } state && state != record.State
            select asker.Try<Ack>(Address.Access(answer.First), share, cancel));
        var silent = answers.Where(one => one.Second is null).Select(one => one.First).ToImmutableHashSet();
        return new(record, silent, record == own ? silent.Intersect(known.Unconfirmed.OrEmpty()) : silent);
    }

    private Task<KeysKnown> Known(CancellationToken cancel) =>
        asker.Ask<KeysKnown>(Own, new AskKeys(0) { KnownSettings = 0 }, cancel);
}

/// <summary>The merged record, and the regions that have not taken part.</summary>
/// <param name="Unconfirmed">The silent regions that are not known to have it.</param>
internal sealed record ExchangedRecord(
    SettingsRecord Record,
    ImmutableHashSet<RegionId> Silent,
    ImmutableHashSet<RegionId> Unconfirmed);
