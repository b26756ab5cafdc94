using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Access;

/// <summary>
/// Secrets of teams. As with keys, each region has all of them and none leads; this machine sees only what is encrypted.
/// </summary>
public sealed class VaultMachine(RegionId region, RegionSettings settings) : IStateMachine
{
    /// <summary>Secrets of the fleet at most, removed ones among them.</summary>
    /// <remarks>The job secrets of each user count apart, against the same limits.</remarks>
    public const int MostSecrets = 2_000;

    /// <summary>Size of all values together.</summary>
    public const long MostBytes = 8L << 20;

    private readonly SortedDictionary<string, Secret> _secrets = new(StringComparer.Ordinal);
    private readonly SortedDictionary<RegionId, SecretReader> _readers = [];

    public Address Self { get; } = Address.Vault(region);

    public string RowKey { get; } = VaultRow.KeyOf(region);

    public Row? Row { get; private set; }

    public ImmutableArray<RowScan> Scans(Row? own) => [];

    public void Restore(Row? own, IReadOnlyList<Row> scanned, Moment now, Effects effects)
    {
        Row = own;
        if (own is VaultRow row) Merge(row.Secrets, row.Readers, now.At);
        if (settings.Fleet.Length > 1) effects.WakeAt(now.At);
    }

    public void Ask(Message message, CallId call, Moment now, Effects effects)
    {
        switch (message)
        {
            case AskSecrets ask:
                effects.Reply(call, Known(ask.Known));
                return;
            case ShareSecrets share when !share.IsHearsay && Refusal(share.Secrets) is { } refusal:
                effects.Reply(call, refusal);
                return;
            case ShareSecrets share:
                if (Merge(share.Secrets, share.Readers, now.At))
                {
                    Save(effects);
                    if (!share.IsHearsay) Tell(share with { IsHearsay = true }, effects);
                }

                effects.Reply(call, Ack.Done);
                return;
            case TakeSettings take:
                Replies.BeginAnewIf(take.Settings.IsOtherFleet(settings), take, call, effects);
                return;
            default:
                effects.Reply(call, Replies.DoesNotTake(Self, message));
                return;
        }
    }

    public void Answer(Address to, Message sent, Reply reply, Moment now, Effects effects)
    {
        if (reply is SecretsKnown { Secrets.IsDefault: false } known && Merge(known.Secrets, known.Readers, now.At)) Save(effects);
    }

    public void Tick(Moment now, Effects effects)
    {
        var old = _secrets.Values.Where(secret => secret.IsForgotten(now.At)).ToList();
        foreach (var secret in old) _secrets.Remove(secret.Id);
        if (old.Count > 0) Save(effects);
        Tell(new AskSecrets(State()), effects);
        effects.WakeAt(now.At + AccessMachine.CompareEvery);
    }

    private void Tell(Message message, Effects effects)
    {
        foreach (var other in settings.Fleet.Where(other => other != region)) effects.Send(Address.Vault(other), message, SendMode.Once);
    }

    private SecretsKnown Known(ulong known) => State() is var state && state == known
        ? new SecretsKnown(state, default, default)
        : new SecretsKnown(state, [.. _secrets.Values], [.. _readers.Values]);

    private Refused? Refusal(ImmutableArray<Secret> secrets)
    {
        foreach (var changed in secrets.GroupBy(UserOf))
        {
            var user = changed.Key;
            var after = changed.UnionBy(_secrets.Values.Where(secret => UserOf(secret) == user), secret => secret.Id)
                .Where(secret => user is null || secret.Value is not null).ToList();
            var bytes = after.Sum(secret => (long)(secret.Value?.Cipher.Length ?? 0));
            if (after.Count <= MostSecrets && bytes <= MostBytes) continue;
            return new Refused(
                RefusalCode.LimitReached,
                $"{(user is null ? "The fleet" : $"User {user}")} would have {after.Count:N0} secrets of "
                + $"{bytes >> 10:N0} KiB in all; the limits are {MostSecrets:N0} and {MostBytes >> 10:N0} KiB.",
                user is null ? "Remove some that nobody needs." : "Store the token with `lepton secret set`.");
        }

        return null;

        static string? UserOf(Secret secret) => JobSecret.UserOf(secret.Name) is { } user
            ? $"{user} of team {secret.Team}"
            : null;
    }

    /// <returns>True when something has changed by it.</returns>
    private bool Merge(ImmutableArray<Secret> secrets, ImmutableArray<SecretReader> readers, DateTimeOffset now)
    {
        var hasChanged = false;
        foreach (var reader in readers.OrEmpty())
        {
            if (_readers.TryGetValue(reader.Region, out var old) && old.Since >= reader.Since) continue;
            _readers[reader.Region] = reader;
            hasChanged = true;
        }

        foreach (var secret in secrets.OrEmpty())
        {
            if (secret.IsForgotten(now)) continue;
            var known = _secrets.GetValueOrDefault(secret.Id);
            var merged = known is null ? secret : Secret.Merge(known, secret);
            if (ReferenceEquals(merged, known)) continue;
            _secrets[secret.Id] = merged;
            hasChanged = true;
        }

        return hasChanged;
    }

    private ulong State()
    {
        var state = 1UL;
        foreach (var secret in _secrets.Values)
        {
            state += Mark($"{secret.Id} {secret.ChangedBy}", secret.ChangedAt.UtcTicks);
            foreach (var key in secret.Value?.Keys ?? []) state += Mark($"{secret.Id} {key.Reader}", secret.ChangedAt.UtcTicks);
        }

        foreach (var reader in _readers.Values) state += Mark(reader.Id, reader.Since.UtcTicks);
        return state;
    }

    private static ulong Mark(string text, long number) => Fnv.Of(text, Fnv.Mix(Fnv.Start, (ulong)number));

    private void Save(Effects effects)
    {
        Row = new VaultRow { Region = region, Secrets = [.. _secrets.Values], Readers = [.. _readers.Values] };
        effects.Save();
    }
}
