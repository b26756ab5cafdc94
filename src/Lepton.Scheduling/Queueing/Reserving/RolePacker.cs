using System.Collections.Immutable;
using Lepton.Scheduling.Queueing.FairShare;

namespace Lepton.Scheduling.Queueing.Reserving;

/// <summary>The members of one role on one model. Each takes so many thousandths of so many devices.</summary>
internal sealed record RoleNeed(int Count, long[] Each, int Devices, int Milli);

/// <summary>What a gang may use of a node.</summary>
/// <param name="Most">How many members of each role it holds if it gets no other role.</param>
/// <param name="Devices">The free thousandths of each device.</param>
internal sealed record NodeSpace(int Node, long[] Free, int[] Most, int[] Devices);

/// <summary>Packs a gang into nodes, given what is free on each. A node without amounts takes nothing.</summary>
internal delegate ImmutableArray<Piece>? PackGang(Func<int, long[]?> freeOn);

/// <summary>Finds nodes for the members of several roles at once, by a depth-first search over the nodes.</summary>
/// <remarks>
/// Each node takes as many members as it can, of earlier roles first. The search goes back as soon as the later nodes
/// lack a resource, or the capacity for a role. It is exact until it reaches its limit of steps.
/// </remarks>
/// <param name="mostOnNode">How many members a node may have in all.</param>
internal sealed class RolePacker(RoleNeed[] roles, List<NodeSpace> nodes, DomainLimits? limits, int mostOnNode)
{
    private const int LeastSteps = 50_000, StepsPerNode = 200;

    private readonly int[] _left = Array.ConvertAll(roles, role => role.Count);
    private readonly List<IEnumerator<int[]>> _path = [];
    private readonly (long[] Most, long[] Free)[] _from = new (long[], long[])[nodes.Count + 1];

    /// <summary>The search has reached its limit, so a placement may exist although none was found.</summary>
    public bool GaveUp { get; private set; }

    /// <summary>Returns one piece for each node that is used; null if no placement was found.</summary>
    public ImmutableArray<Piece>? Pack()
    {
        _from[^1] = (new long[roles.Length], []);
        for (var n = nodes.Count - 1; n >= 0; n--)
        {
            _from[n] = (
                Amounts.Sum([_from[n + 1].Most, [.. nodes[n].Most]]),
                Amounts.Sum([_from[n + 1].Free, Array.ConvertAll(nodes[n].Free, free => Math.Max(0, free))]));
        }

        var tried = new HashSet<(int Node, string Left)>();
        EnterNext();
        for (var steps = LeastSteps + (StepsPerNode * nodes.Count); _path.Count > 0 && !GaveUp; GaveUp = --steps == 0)
        {
            if (!_path[^1].MoveNext()) _path.RemoveAt(_path.Count - 1);
            else if (!IsWorthTrying(nodes[_path.Count - 1], _path[^1].Current)) continue;
            else if (_left.Sum() == 0) return Pieces();
            else if (limits is not null || tried.Add((_path.Count, string.Join(',', _left)))) EnterNext();
        }

        return null;
    }

    private void EnterNext()
    {
        var (most, free) = _from[_path.Count];
        if (_left.Where((count, role) => count > most[role]).Any() || Amounts.Fitting(Total(_left), free, 1) == 0
            || _left.Sum() > (long)mostOnNode * (nodes.Count - _path.Count))
        {
            return;
        }

        _path.Add(Fill(nodes[_path.Count], 0, new int[roles.Length]).GetEnumerator());
    }

    /// <summary>Lists the counts that a node can take. The current one is subtracted from the members left.</summary>
    private IEnumerable<int[]> Fill(NodeSpace node, int role, int[] counts)
    {
        for (var count = More(node, role, counts); count >= 0; count--)
        {
            (counts[role], _left[role]) = (count, _left[role] - count);
            foreach (var all in role + 1 < roles.Length ? Fill(node, role + 1, counts) : [counts]) yield return all;
            (counts[role], _left[role]) = (0, _left[role] + count);
        }
    }

    /// <summary>How many further members of a role fit on a node beside these.</summary>
    private int More(NodeSpace node, int role, int[] counts)
    {
        var (free, devices) = (node.Free.ToArray(), node.Devices.ToArray());
        Amounts.Add(free, Total(counts), -1);
        var most = Math.Min(_left[role], Math.Min(node.Most[role] - counts[role], mostOnNode - counts.Sum()));
        most = Amounts.Fitting(roles[role].Each, free, most);
        if (most == 0 || roles[role].Devices == 0) return most;
        for (var other = 0; other < roles.Length; other++) Take(devices, roles[other], counts[other]);
        return Take(devices, roles[role], most);
    }

    /// <summary>Takes the devices of so many members, and returns how many have got theirs.</summary>
    private static int Take(int[] devices, RoleNeed role, int members)
    {
        var taken = 0;
        for (var d = 0; d < devices.Length; d++)
        {
            for (; devices[d] >= role.Milli && taken < members * role.Devices; taken++) devices[d] -= role.Milli;
        }

        return taken / Math.Max(1, role.Devices);
    }

    /// <summary>Without rules about neighbours, nothing is gained by leaving a node with capacity.</summary>
    private bool IsWorthTrying(NodeSpace node, int[] counts) => limits is null
        ? Enumerable.Range(0, roles.Length).All(role => More(node, role, counts) == 0)
        : counts.Sum() == 0 || limits.Allows(Pieces());

    private long[] Total(int[] counts) => Amounts.Sum(roles.Zip(counts, (role, n) => Amounts.Times(role.Each, n)));

    private ImmutableArray<Piece> Pieces() =>
    [
        .. from step in _path.Zip(nodes)
           let counts = step.First.Current
           where counts.Sum() > 0
           select new Piece(step.Second.Node, counts.Sum()) { Amounts = Total(counts), Roles = [.. counts] },
    ];
}
