using Lepton.Scheduling.Placement.Devices;

namespace Lepton.Scheduling.Balancing;

/// <summary>
/// Tasks on nodes for <see cref="EmptyingEnergy"/>: GPUs that move cost, emptier nodes gain, and an empty one most.
/// </summary>
/// <remarks>A task that is away holds its place at home too: moves may be made in any order.</remarks>
internal sealed class EmptyingState
{
    /// <summary>What a node that is emptied is worth, in GPUs that move for it.</summary>
    public const double WorthOfNode = 16;

    /// <summary>Nodes that are worth emptying, for each one that is needed.</summary>
    private const int Choice = 3;

    private readonly RegionLayout _layout;
    private readonly NodePool _nodes;
    private readonly DeviceSlot[] _slots;
    private readonly int[] _left;
    private readonly bool[] _isWanted;
    private readonly long _most;
    private long _moved;

    public EmptyingState(RegionLayout layout, BalanceLimits limits)
    {
        (_layout, _nodes, _most) = (layout, layout.Nodes.Copy(), limits.GpuMilli);
        _slots = [.. layout.Tasks.Select(task => task.Slot)];
        (_left, _isWanted) = (new int[_nodes.Count], new bool[_nodes.Count]);
        var stays = new bool[_nodes.Count];
        for (var node = 0; node < _nodes.Count; node++) _left[node] = GpusOf(node) - _nodes.GpuFree(node);
        foreach (var task in layout.Tasks) stays[task.Slot.Node] |= !task.MayMove;
        var wanted = layout.Wishes.Sum(wish => wish.Members);
        foreach (var node in Enumerable.Range(0, _nodes.Count).Where(n => !stays[n] && _nodes.Gpus(n) > 0)
            .OrderBy(n => _left[n]).ThenBy(n => n).Take(Choice * wanted))
        {
            _isWanted[node] = true;
        }
    }

    public int NodeOf(int task) => _slots[task].Node;

    public int HomeOf(int task) => _layout.Tasks[task].Slot.Node;

    public bool MayMove(int task) => _layout.Tasks[task].MayMove && _isWanted[HomeOf(task)];

    public bool Fits(int task, int node) => node == HomeOf(task)
        || (_nodes.Fits(node, ClassOf(task)) && _layout.Suits?.Invoke(_layout.Tasks[task].Class, node) != false);

    public double Price(int task, int node)
    {
        var (from, home, gpu) = (NodeOf(task), HomeOf(task), ClassOf(task).TotalGpuMilli);
        var moves = (from == home ? gpu : 0) - (node == home ? gpu : 0);
        if (_moved + moves > _most) return double.PositiveInfinity;
        return (moves / (double)NodePool.WholeGpu)
            + Worth(from, _left[from]) - Worth(from, _left[from] - gpu)
            + Worth(node, _left[node]) - Worth(node, _left[node] + gpu);
    }

    public void Shift(int task, int node)
    {
        var (from, home, request) = (NodeOf(task), HomeOf(task), ClassOf(task));
        if (from != home) _nodes.Release(_slots[task], request);
        _slots[task] = node == home ? _layout.Tasks[task].Slot : _nodes.Take(node, request, FullestFor(node, request));
        _moved += (from == home ? request.TotalGpuMilli : 0) - (node == home ? request.TotalGpuMilli : 0);
        _left[from] -= request.TotalGpuMilli;
        _left[node] += request.TotalGpuMilli;
    }

    /// <summary>Where the tasks go whose nodes are emptied wholly.</summary>
    public Dictionary<int, int> Advice()
    {
        var advice = new Dictionary<int, int>();
        for (var task = 0; task < _slots.Length; task++)
        {
            if (NodeOf(task) != HomeOf(task) && _left[HomeOf(task)] == 0) advice.Add(task, NodeOf(task));
        }

        return advice;
    }

    private RequestClass ClassOf(int task) => _layout.Classes[_layout.Tasks[task].Class];

    private int GpusOf(int node) => _nodes.Gpus(node) * NodePool.WholeGpu;

    /// <summary>
    /// Rises faster and faster towards the empty node: few nodes are emptied wholly rather than many by half.
    /// </summary>
    private double Worth(int node, int left)
    {
        if (!_isWanted[node]) return 0;
        var free = 1 - (left / (double)GpusOf(node));
        return WorthOfNode * free * free * free * free;
    }

    private int FullestFor(int node, RequestClass request)
    {
        if (!request.IsShare) return -1;
        var free = _nodes.GpusFree(node);
        var best = -1;
        for (var gpu = 0; gpu < free.Length; gpu++)
        {
            if (free[gpu] >= request.GpuMilli && (best < 0 || free[gpu] < free[best])) best = gpu;
        }

        return best;
    }
}
