using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Lepton.Identity;

/// <summary>An invitation as its region keeps it: the secret itself is nowhere.</summary>
/// <param name="Name">Only this machine; null: any.</param>
public sealed record Invited(string SecretHash, MachineRole Role, string? Name, DateTimeOffset Until)
{
    private const string OfBridge = ".bridge";

    /// <summary>Who has joined by it. It is kept until its time is over, so that a machine that missed the answer may ask again.</summary>
    public string? UsedBy { get; init; }

    public string? UsedKey { get; init; }

    /// <summary>Why the invited machine could not install Lepton, in its own words; null: it has not said so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Failure { get; init; }

    /// <summary>
    /// That of a bridge is kept as one for a node whose name no node can have.
    /// </summary>
    internal static Invited Of(string secretHash, MachineRole role, string? name, DateTimeOffset until) =>
        role == MachineRole.Bridge
            ? new(secretHash, MachineRole.Node, name + OfBridge, until)
            : new(secretHash, role, name, until);

    /// <summary>Whom it lets in.</summary>
    internal (MachineRole Role, string? Name) Meant() => Name?.EndsWith(OfBridge, StringComparison.Ordinal) == true
        ? (MachineRole.Bridge, Name[..^OfBridge.Length])
        : (Role, Name);
}

/// <summary>A machine that has joined.</summary>
/// <param name="HostName">Its <see cref="MachineName.HostName"/>.</param>
/// <param name="Key">Fingerprint of the key that it shows.</param>
/// <param name="KeyBefore">The one before: it counts until its certificate ends, and for a machine that missed the answer to its renewal.</param>
public sealed record Member(string HostName, string Key, string? KeyBefore, DateTimeOffset JoinedAt)
{
    /// <summary>
    /// Of a region: every certificate that has not ended. Other regions do not see this register, so they are told what was taken back. Null: a node,
    /// or it joined under a version that did not note them.
    /// </summary>
    public IReadOnlyList<RemovedKey>? Signed { get; init; }

    /// <summary>Of a region: the start of the certificate that it last showed here. Null: it has shown none.</summary>
    public DateTimeOffset? ShownFrom { get; init; }

    /// <summary>All of its certificates, to be taken back.</summary>
    public IReadOnlyList<RemovedKey> SignedUntil(DateTimeOffset longest) =>
        Signed ?? [.. new[] { Key, KeyBefore }.OfType<string>().Select(key => new RemovedKey(HostName, key, longest))];
}

/// <summary>
/// Whom a region has invited and who has joined, and every decision about it. Changes return the new state; what must not be is refused with
/// the reason, and then nothing has changed.
/// </summary>
public sealed record RegisterState
{
    /// <summary>Open invitations at one time.</summary>
    public const int MostInvitations = 10_000;

    /// <summary>Machines of one region.</summary>
    public const int MostMembers = 100_000;

    public ImmutableArray<Invited> Invitations { get; init; } = [];

    public ImmutableArray<Member> Members { get; init; } = [];

    /// <exception cref="IdentityRefusedException">Too many are open.</exception>
    public RegisterState Invite(Invited invitation, DateTimeOffset now)
    {
        var open = Invitations.RemoveAll(i => i.Until <= now);
        return open.Length < MostInvitations
            ? this with { Invitations = open.Add(invitation) }
            : throw new IdentityRefusedException($"{open.Length} invitations are open; that is the limit.", "Wait until some have ended, or invite for a shorter time.");
    }

    /// <param name="key">Fingerprint of the machine's key.</param>
    /// <exception cref="IdentityRefusedException">It is not invited, or another machine has its name.</exception>
    public RegisterState Join(string secretHash, MachineName name, string key, DateTimeOffset now)
    {
        var at = Invitations.FirstOrDefault(i => i.SecretHash == secretHash);
        if (at is null || at.Until <= now)
            throw new IdentityRefusedException(
                "This invitation is not known here, or it has expired.", $"Get a new one: `{InviteCommand(name)}`.");
        if (at.UsedBy is not null)
        {
            return at.UsedBy == name.HostName && at.UsedKey == key && Members.Any(m => m.HostName == at.UsedBy && m.Key == key)
                ? this
                : throw new IdentityRefusedException("This invitation was used; each lets one machine join.", $"Get a new one: `{InviteCommand(name)}`.");
        }

        var (role, invited) = at.Meant();
        if (role != name.Role)
        {
            throw new IdentityRefusedException(
                $"This invitation is for a {Word(role)}, not for a {Word(name.Role)}.",
                $"Get one: `{InviteCommand(name)}`.");
        }

        var own = name.Node ?? name.Region;
        if (invited is not null && invited != own)
        {
            throw new IdentityRefusedException(
                $"This invitation is for '{invited}', not for '{own}'.",
                $"Join under that name, or get another one: `{InviteCommand(name)}`.");
        }

        var member = Members.FirstOrDefault(m => m.HostName == name.HostName);
        if (member is not null && at.Name is null)
        {
            throw new IdentityRefusedException(
                $"{name} has joined before, with another key.",
                $"If it was reinstalled, let it back in: `{NamedInviteCommand(name)}`. "
                + "If that is another machine, join under another name.");
        }

        if (member is null) RequireFreePrefix(name, isNamed: invited is not null);
        var others = member is null ? Members : Members.Remove(member);
        if (others.Length >= MostMembers) throw new IdentityRefusedException($"{others.Length} machines have joined; that is the limit.", "Remove those that are gone: `lepton node remove`.");
        return this with
        {
            Members = others.Add(new Member(name.HostName, key, null, now)),
            Invitations = Invitations.Replace(at, at with { UsedBy = name.HostName, UsedKey = key }),
        };
    }

    /// <exception cref="IdentityRefusedException">It was removed, or another machine has taken its place.</exception>
    public RegisterState Renew(MachineName name, string keyShown, string newKey)
    {
        if (Judge(name, keyShown) is { } refused) throw refused;
        var member = Members.First(m => m.HostName == name.HostName);
        return this with { Members = Members.Replace(member, member with { Key = newKey, KeyBefore = keyShown }) };
    }

    /// <summary>
    /// Renews a region, which may have joined or been renewed at another region with the authority. So a key that is
    /// not known here counts, if its certificate is newer than the last one that was shown here.
    /// </summary>
    /// <exception cref="IdentityRefusedException">The certificate is an old one.</exception>
    internal RegisterState RenewRegion(MachineName name, string keyShown, DateTimeOffset shownFrom, string newKey)
    {
        var known = Members.FirstOrDefault(m => m.HostName == name.HostName);
        var isNewer = known is null || shownFrom > (known.ShownFrom ?? known.JoinedAt - Authority.ClockMargin);
        if (!isNewer && Judge(known, name, keyShown) is { } refused) throw refused;
        var member = (known ?? new Member(name.HostName, newKey, keyShown, shownFrom)) with
        {
            Key = newKey,
            KeyBefore = keyShown,
            ShownFrom = shownFrom,
        };
        return this with { Members = known is null ? Members.Add(member) : Members.Replace(known, member) };
    }

    /// <summary>Notes a certificate that a region was given.</summary>
    public RegisterState Note(RemovedKey signed, DateTimeOffset now)
    {
        var member = Members.First(m => m.HostName == signed.HostName);
        if (member.Signed?.Any(s => s.Key == signed.Key) == true) return this;
        var before = member.SignedUntil(signed.Until).Where(s => s.Until > now && s.Key != signed.Key);
        return this with { Members = Members.Replace(member, member with { Signed = [.. before, signed] }) };
    }

    /// <summary>The same state when there is no such machine.</summary>
    public RegisterState Remove(MachineName name) =>
        Members.FirstOrDefault(m => m.HostName == name.HostName) is { } member ? this with { Members = Members.Remove(member) } : this;

    /// <summary>Without a node and all invitations for its name. The same state when there are none.</summary>
    internal RegisterState Forget(MachineName node)
    {
        var others = Invitations.RemoveAll(invited => invited.Meant() == (MachineRole.Node, node.Node));
        return (others.Length == Invitations.Length ? this : this with { Invitations = others }).Remove(node);
    }

    /// <summary>Why a machine does not belong to the region; null: it does.</summary>
    public IdentityRefusedException? Judge(MachineName name, string keyShown) => Judge(Members.FirstOrDefault(m => m.HostName == name.HostName), name, keyShown);

    internal IEnumerable<MachineName> Names() =>
        Members.Select(m => MachineName.Parse(m.HostName)).OfType<MachineName>();

    internal IEnumerable<string> NodesOf(string cluster) => Names()
        .Where(name => name.Role == MachineRole.Node && ClusterNames.ClusterOf(name.Node!) == cluster)
        .Select(name => name.Node!);

    /// <summary>A bridge removes whatever stands under its prefix and is not in its cluster.</summary>
    private void RequireFreePrefix(MachineName name, bool isNamed)
    {
        if (name.Role == MachineRole.Bridge && NodesOf(name.Node!).FirstOrDefault() is { } taken)
        {
            throw new IdentityRefusedException(
                $"The node {taken} has joined, and its name would belong to the cluster {name.Node}.",
                "Give the cluster another name.");
        }

        if (name.Role == MachineRole.Node && !isNamed && ClusterNames.ClusterOf(name.Node!) is { } cluster
            && Names().Contains(new MachineName(MachineRole.Bridge, name.Region, cluster)))
        {
            throw new IdentityRefusedException(
                $"Names that begin with '{cluster}--' belong to the cluster {cluster}.", "Join under another name.");
        }
    }

    internal static IdentityRefusedException? Judge(Member? member, MachineName name, string keyShown) => member switch
    {
        null => Removed(name),
        _ when keyShown == member.Key || keyShown == member.KeyBefore => null,
        _ => new IdentityRefusedException(
            $"Another machine has joined as {name} since.", $"Give this one another name, or let it back in: `{NamedInviteCommand(name)}`."),
    };

    internal static IdentityRefusedException Removed(MachineName name) => new($"{name} was removed.", $"Let it back in: `{NamedInviteCommand(name)}`.");

    /// <summary>The command that lets such a machine in.</summary>
    private static string InviteCommand(MachineName name) => name.Role switch
    {
        MachineRole.Node => $"lepton node invite --region {name.Region}",
        MachineRole.Bridge => $"lepton cluster invite {name.Node}",
        MachineRole.Witness => $"lepton region invite {name.Region} --witness",
        _ => $"lepton region invite {name.Region}",
    };

    /// <summary>The command that lets this very machine in, in the place of another one of its name.</summary>
    private static string NamedInviteCommand(MachineName name) =>
        name.Role != MachineRole.Node ? InviteCommand(name) : $"{InviteCommand(name)} --name {name.Node}";

    private static string Word(MachineRole role) => role.ToString().ToLowerInvariant();
}

/// <summary>A machine is not let in. The message says why, <see cref="Hint"/> what helps.</summary>
public sealed class IdentityRefusedException(string message, string hint) : Exception(message)
{
    public string Hint { get; } = hint;

    /// <summary>The machine is let in again when it has renewed its certificate.</summary>
    public bool IsUntilRenewed { get; init; }

    /// <summary>Both, for a log or a terminal.</summary>
    public string Whole => $"{Message} {Hint}";
}
