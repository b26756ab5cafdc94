using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Shell;

namespace Lepton.Scheduling.StateMachines.Nodes;

/// <content>
/// Where the members of a gang meet: at the machine of the first one, at a port that no other gang has there.
/// </content>
public sealed partial class NodeMachine
{
    /// <summary>Ports take turns: one that somebody else turns out to use is not given at once again.</summary>
    private int _portsGiven;

    private FolderExchange Folders => field ??= new();

    /// <summary>Stored with the grant, so that it holds as long as the gang runs.</summary>
    /// <remarks>Few programs use the ports of other members, so a first member takes one if no other is left.</remarks>
    private int PortFor(RunSpec run) => run.Gang?.Members[0] + run.Template.WorldRanks().First == run.Task.Index
        ? FreePort(sparesMembers: true) ?? FreePort(sparesMembers: false) ?? 0
        : 0;

    private int MemberPortFor(RunSpec run) =>
        run.Gang?.Members[0] < run.Task.Index || run.Template.Role() is not null
            ? FreePort(sparesMembers: true) ?? 0
            : 0;

    private int? FreePort(bool sparesMembers)
    {
        for (var tried = 0; _row!.Spec is { } spec && tried < spec.Ports; tried++)
        {
            var port = spec.FirstPort + (_portsGiven++ % spec.Ports);
            var grants = _grants.Values.Select(live => live.Grant);
            if (!grants.Any(held => held.GangPort == port || (sparesMembers && held.MemberPort == port))) return port;
        }

        return null;
    }

    private MeetingPlace PlaceFor(TaskId first) =>
        new(_row?.Spec?.Address, _byTask.TryGetValue(first, out var attempt) ? _grants[attempt].Grant.GangPort : 0)
        {
            CheckpointAbilities = [.. Abilities.Of(_row?.Spec).Where(VolumeAbilities.IsForCheckpoints)],
            MemberPorts = PortsOf(first.Job, grant => grant.MemberPort > 0 ? grant.MemberPort : grant.GangPort),
            RolePorts = PortsOf(first.Job, grant => grant.GangPort),
        };

    private ImmutableArray<(int Index, int Port)> PortsOf(JobId job, Func<Grant, int> portOf) =>
    [
        .. from live in _grants.Values
           where live.Grant.Attempt.Task.Job == job && portOf(live.Grant) > 0
           select (live.Grant.Attempt.Task.Index, portOf(live.Grant)),
    ];

    /// <summary>All members hold their grants. Each is handed out once its node knows where the others are.</summary>
    private void Meet(LiveGrant live, GangRun gang, Effects effects)
    {
        var attempt = live.Grant.Attempt;
        var first = new TaskId(attempt.Task.Job, gang.Members[0]);
        foreach (var other in live.GangNodes.Distinct())
        {
            if (other == node) live.Places[other] = PlaceFor(first);
            else effects.Send(Address.Of(other), new AskPlace(other, attempt, first), SendMode.UntilAnswered);
        }

        HandOutIfMet(live, effects);
    }

    private static void OnPlace(LiveGrant live, NodeId other, Reply reply, Effects effects)
    {
        // The members of a node that refuses the question have no address.
        live.Places[other] = reply as MeetingPlace ?? new MeetingPlace(null, 0);
        HandOutIfMet(live, effects);
    }

    private static void HandOutIfMet(LiveGrant live, Effects effects)
    {
        if (live.Confirmed || live.GangNodes.Any(member => !live.Places.ContainsKey(member))) return;
        live.Confirmed = true;
        effects.HintAgent();
    }

    /// <summary>A replica is left out, because it finishes its open requests with all members.</summary>
    private void TellEviction(LiveGrant live, bool isSpotNotice, Effects effects)
    {
        if (live is not { IsEvictionTold: false, Grant: { StopAsked: null, Service: null } }) return;
        if (live.Run is { Gang: null } || live.NeverHandedOut) return;
        live.IsEvictionTold = true;
        var evicted = new MemberEvicted(live.Grant.Attempt, isSpotNotice);
        effects.Send(Address.Of(node.Region), evicted, SendMode.UntilAnswered);
    }

    private Assignment Assigned(LiveGrant live, RunSpec run) =>
        new(live.Grant.Attempt, live.Grant.NodeEpoch, run)
    {
        Devices = live.Grant.Devices.OrEmpty(),
        GangNodes = live.GangNodes,
        GangDevices = run.Gang is null ? default :
        [
            .. from member in live.GangNodes.Zip(run.Gang.Members)
               let task = new TaskId(run.Task.Job, member.Second)
               where member.First == node && _byTask.ContainsKey(task)
               from device in _grants[_byTask[task]].Grant.Devices.OrEmpty()
               select device.Uuid,
        ],
        GangAddresses = [.. live.GangNodes.Select(member => live.Places.GetValueOrDefault(member)?.Address ?? "")],
        GangPort = live.GangNodes.IsEmpty ? 0 : live.Places.GetValueOrDefault(live.GangNodes[0])?.Port ?? 0,
        MemberPorts = run.Gang is not { } gang ? default :
        [
            .. live.GangNodes.Zip(gang.Members, (at, index) =>
                live.Places.GetValueOrDefault(at)?.MemberPorts.OrEmpty()
                    .FirstOrDefault(m => m.Index == index).Port ?? 0),
        ],
        RolePort = run.Template.WorldRanks().First is > 0 and var rank && rank < live.GangNodes.Length
            ? live.Places.GetValueOrDefault(live.GangNodes[rank])?.RolePorts.OrEmpty()
                .FirstOrDefault(one => one.Index == run.Gang!.First + rank).Port ?? 0
            : 0,
        GangTakesKey = live.Places.Count > 0,
        CheckpointVolume = !run.MayShareFolder() ? null : VolumeAbilities.CommonCheckpointVolume(
            live.GangNodes.Skip(run.Template.WorldRanks().First).Take(run.Template.WorldRanks().Count)
                .Select(member => live.Places.GetValueOrDefault(member)?.CheckpointAbilities.OrEmpty() ?? []),
            run.Tenant),
    };
}
