using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Grains;
using Lepton.Hosting;
using Lepton.Hosting.ObjectStores;
using Lepton.Identity;
using Lepton.Model;
using Lepton.Regions.SignIn;
using Lepton.Server;
using Lepton.Specs;
using Microsoft.Extensions.Hosting;

namespace Lepton.Regions.Settings;

/// <summary>What a silo knows of its settings before its store opens.</summary>
/// <param name="SignIn">The sign-in that the file and the record asked for when the host was built.</param>
internal sealed record RegionStart(RegionConfiguration File, SettingsRecord Record, RegionSignIn? SignIn);

/// <summary>
/// The region's configuration as it counts: its file, the fleet's members and settings, and what was applied while it
/// ran. That is kept in the region's store, so that its silos share it.
/// </summary>
internal sealed class LiveRegion(
    RegionStart start,
    LiveList<WebhookEntry> webhooks,
    IRegionStore store,
    LiveSettings live,
    StoreSet stores,
    RegionArtifacts artifacts,
    FleetSignIn signIn,
    RegionDirectory directory,
    IGrainFactory grains,
    TimeProvider time,
    RegionIdentity? identity = null)
    : BackgroundService, IHostedLifecycleService, IRegionSettings, IFleetSettings
{
    private const int Tries = 5;

    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(1);
    private static readonly RegionSignIn s_open = new() { Required = false };

    private readonly RegionConfiguration _file = start.File;
    private readonly string _key = AppliedRow.KeyOf(start.File.Id);
    private readonly SemaphoreSlim _one = new(1);
    private readonly Lock _gate = new();
    private readonly WebhookEncryption _encryption = new(start.File.Folder);

    /// <summary>It lists the regions of the file, because a file is compared with it.</summary>
    private volatile SettingsInForce _inForce = new(start.File, new() { Region = start.File.Id }, start.Record);

    private long _etag;

    public FleetFile InForce => FleetSectionWriter.Of(_inForce.Now with { SignIn = signIn.Running });

    public SettingsRecord Record => _inForce.Record;

    /// <summary>The fleet's sign-in has changed since the start.</summary>
    public bool NeedsRestart => IsOtherSignIn(start.SignIn) && IsOtherSignIn(signIn.Running);

    /// <summary>Says for each section that differs from the fleet's why it does.</summary>
    public IEnumerable<string> Deviations => !IsOtherSignIn(signIn.Running) ? _inForce.Deviations
        : _inForce.Deviations.Append(NeedsRestart || signIn.Note is null
            ? "Its silo must start again for the new signIn."
            : signIn.Note);

    /// <summary>Where regions are reached, for all who go on asking while regions come and go.</summary>
    public static RegionDirectory DirectoryOf(RegionConfiguration now)
    {
        var known = now.ToDirectory();
        return known with
        {
            Regions = new LiveList<RegionEndpoint>(known.Regions),
            Witnesses = new LiveList<RegionEndpoint>(known.Witnesses),
        };
    }

    /// <summary>What a person should know of the start.</summary>
    public IReadOnlyList<string> Notes { get; private set; } = [];

    /// <summary>Before any grain begins.</summary>
    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        if (identity is not null) identity.Fleet.Changed += Renew;
        if ((await store.Read(AccessRow.KeyOf(_file.Id), cancellationToken))?.Value.Row is AccessRow access)
        {
            Take(SettingsRecord.Empty.Merge(access.Settings));
        }

        for (var tries = 0; tries < Tries; tries++)
        {
            var stored = await store.Read(_key, cancellationToken);
            var before = stored?.Value.Row is AppliedRow kept ? _encryption.Decrypt(kept) : null;
            var (_, row, notes) = AppliedSettings.AtStart(_file, before);
            if (_encryption.HasLostApplied)
            {
                notes = [.. notes, "webhooks: the key of the applied ones is gone, so the region file counts."];
            }

            var shared = new SettingsInForce(_file, row, Record);
            Notes =
            [
                .. notes.Where(note => !shared.Stated.Contains(note.Split(':')[0])),
                .. FleetSectionWriter.Of(_file).Parts.Select(part => part.Name).Intersect(shared.Replaced)
                    .Select(name => $"{name}: the fleet's settings count, not the region file."),
                .. shared.Deviations.Select(why => $"settings: {_file.Region} is behind the fleet. {why}"),
                .. FleetNotes(),
            ];
            if (before is not null && before.Sections.SequenceEqual(row.Sections))
            {
                Take(before, stored!.ETag);
                return;
            }

            try
            {
                if (await Write(row, stored?.ETag ?? 0, cancellationToken)) return;
            }
            catch (StoreUnavailableException)
            {
                // The region starts all the same, and says that its store takes nothing. The next start compares anew.
                Take(row, stored?.ETag ?? 0);
                return;
            }
        }

        throw new StoreUnavailableException(
            $"The settings of region {_file.Region} cannot be kept: others write them all the time.", false);
    }

    public (SettingsChange Change, RegionSettings Next) Read(string text)
    {
        var (now, next) = (_inForce.Now, Parse(text));
        var changes = from difference in SettingDifference.Between(now, next)
                      where !IsOfOneSilo(difference.Path)
                      select new SettingDetail
                      {
                          Field = difference.Path,
                          // Of the rest only the name is told: it may hold secrets.
                          From = difference.IsLive ? difference.From : null,
                          To = difference.IsLive ? difference.To : null,
                          NeedsRestart = !difference.IsLive,
                      };
        return (
            new SettingsChange { Region = _file.Region, Changes = [.. changes] },
            WithFleet(next).ToSettings());
    }

    public void Check(FleetFile file) => FleetSectionReader.Check(file);

    public (SettingsChange Change, RegionSettings Next) Read(SettingsRecord next)
    {
        var (now, then) = (_inForce.Now, _inForce.With(next));
        var changes = from difference in SettingDifference.Between(now, then)
                      select new SettingDetail { Field = difference.Path, From = difference.From, To = difference.To };
        return (new() { Region = _file.Region, Changes = [.. changes] }, WithFleet(then).ToSettings());
    }

    public string? Weakening(SettingsRecord next) => _inForce.Weakening(next);

    public (IEnumerable<string> Deviations, IEnumerable<string> Own) Follow(SettingsRecord record)
    {
        var own = Take(record).Own;
        return (Deviations, own);
    }

    /// <summary>Adds the versions of a record to those that count.</summary>
    public SettingsInForce Take(SettingsRecord record)
    {
        lock (_gate)
        {
            var merged = Record.Merge(record.Versions);
            if (merged != Record) Take(new SettingsInForce(_file, _inForce.Applied, merged));
            return _inForce;
        }
    }

    public async Task Apply(string text, string by, CancellationToken cancel)
    {
        await _one.WaitAsync(cancel);
        try
        {
            if (!await Write(_inForce.Apply(Parse(text), time.GetUtcNow(), by), _etag, cancel))
            {
                throw LeptonException.Of(
                    ProblemCodes.Conflict,
                    $"The settings of {_file.Region} were changed by somebody else at the same time.",
                    "Look at the difference once more, then apply yours.");
            }
        }
        catch (StoreUnavailableException failure)
        {
            throw LeptonException.Of(
                failure.Unknown ? ProblemCodes.UnknownWhetherAccepted : ProblemCodes.StoreUnavailable,
                failure.Message,
                inner: failure);
        }
        finally
        {
            _one.Release();
        }

        await grains.GetGrain<IRegionGrain>(_file.Region).Wake();        // it takes them before whatever is asked next
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Dispose()
    {
        if (identity is not null) identity.Fleet.Changed -= Renew;
        _one.Dispose();
        base.Dispose();
    }

    /// <summary>Another silo of the region may have changed them.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(s_look, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await _one.WaitAsync(stoppingToken);
            try
            {
                if (await store.ReadETag(_key, stoppingToken) == _etag) continue;
                var stored = await store.Read(_key, stoppingToken);
                if (stored?.Value.Row is AppliedRow row) Take(_encryption.Decrypt(row), stored.ETag);
            }
            catch (StoreUnavailableException)
            {
                // The store says it itself; what counts so far goes on to count.
            }
            finally
            {
                _one.Release();
            }
        }
    }

    /// <summary>What the region file says of the fleet and does not count.</summary>
    private IEnumerable<string> FleetNotes()
    {
        if (identity?.Fleet.Now is not { Number: > 0 } record) yield break;
        if (record.Find(_file.Region) is { } own && own.Address != _file.Public)
        {
            yield return $"fleet: the others reach {_file.Region} at {own.Address}, and the region file says "
                + $"{_file.Public}. To move it, let it join again: lepton region invite {_file.Region}.";
        }

        foreach (var other in _file.Fleet.Select(member => member.Region).Where(name => name != _file.Region))
        {
            if (record.Find(other) is not null) continue;
            yield return $"fleet: {other} stands in the region file and does not belong to the fleet. "
                + $"Let it join: lepton region invite {other}.";
        }
    }

    /// <summary>Where a region has several silos, each has a file of its own, with its own ports and folder.</summary>
    private bool IsOfOneSilo(string path) =>
        _file.Cluster is not null && path.Split('.', '[')[0] is "siloPort" or "dataFolder" or "fleet";

    private async Task<bool> Write(AppliedRow row, long expected, CancellationToken cancel)
    {
        var stored = new StoredMachine(_encryption.Encrypt(row), []);
        var written = await store.Write([new RowWrite(_key, expected, stored)], cancel);
        if (written is not [var etag]) return false;
        Take(row, etag);
        return true;
    }

    private void Take(AppliedRow row, long etag)
    {
        _etag = etag;
        lock (_gate) Take(new SettingsInForce(_file, row, Record));
    }

    private void Take(SettingsInForce next)
    {
        _inForce = next;
        if (next.Record.Head is { } head) identity?.Settings = RecordFile.Json([head]);
        webhooks.Replace(next.Now.Webhooks ?? []);
        stores.Replace(next.Now.Stores ?? []);
        artifacts.LimitLinks(next.Now.ToArtifacts().LinkLimits);
        Renew();
    }

    private void Renew()
    {
        lock (_gate)
        {
            var now = WithFleet(_inForce.Now);
            var known = now.ToDirectory();
            ((LiveList<RegionEndpoint>)directory.Regions).Replace(known.Regions);
            ((LiveList<RegionEndpoint>)directory.Witnesses).Replace(known.Witnesses);
            live.Now = now.ToSettings();
        }
    }

    private RegionConfiguration WithFleet(RegionConfiguration settings)
    {
        var listed = settings with { Fleet = _file.Fleet };
        return identity is null ? listed : listed.WithFleet(identity.Fleet.Now);
    }

    private bool IsOtherSignIn(RegionSignIn? other) => SettingDifference.Between(
        _file with { SignIn = other ?? s_open }, _file with { SignIn = _inForce.Now.SignIn ?? s_open }).Count > 0;

    private RegionConfiguration Parse(string text)
    {
        try
        {
            return _inForce.Read(text);
        }
        catch (InvalidDataException wrong)
        {
            throw SettingsTopic.Invalid(wrong, "The region file");
        }
    }
}
