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

    /// <summary>Stored with the grant, so that it holds as long as the gang runs.</summary>
    private int PortFor(RunSpec run)
    {
        if (run.Gang is not { } gang || gang.Members[0] != run.Task.Index) return 0;
        if (_row!.Spec is not { Ports: > 0 } spec) return 0;
        for (var tried = 0; tried < spec.Ports; tried++)
        {
            var port = spec.FirstPort + (_portsGiven++ % spec.Ports);
            if (_grants.Values.All(live => live.Grant.GangPort != port)) return port;
        }

        return 0;
    }

    private MeetingPlace PlaceFor(TaskId first) =>
        new(_row?.Spec?.Address, _byTask.TryGetValue(first, out var attempt) ? _grants[attempt].Grant.GangPort : 0)
        {
            TakesKey = Abilities.Of(_row?.Spec).Contains(Ability.GangKey),
        };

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
        // A node of an earlier release does not know the question: its members have no address.
        live.Places[other] = reply as MeetingPlace ?? new MeetingPlace(null, 0);
        HandOutIfMet(live, effects);
    }

    private static void HandOutIfMet(LiveGrant live, Effects effects)
    {
        if (live.Confirmed || live.GangNodes.Any(member => !live.Places.ContainsKey(member))) return;
        live.Confirmed = true;
        effects.HintAgent();
    }

    private static Assignment Assigned(LiveGrant live, RunSpec run) =>
        new(live.Grant.Attempt, live.Grant.NodeEpoch, run)
    {
        Devices = live.Grant.Devices.OrEmpty(),
        GangNodes = live.GangNodes,
        GangAddresses = [.. live.GangNodes.Select(member => live.Places.GetValueOrDefault(member)?.Address ?? "")],
        GangPort = live.GangNodes.IsEmpty ? 0 : live.Places.GetValueOrDefault(live.GangNodes[0])?.Port ?? 0,
        GangTakesKey = live.Places.Count > 0 && live.Places.Values.All(place => place.TakesKey),
    };
}
