using Lepton.Scheduling.Annealing;

namespace Lepton.Scheduling.Balancing;

/// <summary>Shifts of single tasks, priced by an <see cref="EmptyingState"/>.</summary>
internal struct EmptyingEnergy(EmptyingState state) : IEnergy
{
    public double Change { get; private set; }

    public readonly bool HoldsHomeWhileAway => true;

    public readonly int NodeOf(int task) => state.NodeOf(task);

    public readonly bool Owns(int node) => true;

    public readonly int HomeOf(int task) => state.HomeOf(task);

    public readonly bool Fits(int task, int node) => state.Fits(task, node);

    public readonly bool Holds(int node) => true;

    public readonly int NextOnNode(int task) => task;

    public readonly void Prefetch(int task)
    {
        // A region fits into the second-level cache.
    }

    public readonly double ShiftDelta(int task, int node, double limit) => state.Price(task, node);

    public void Shift(int task, int node, double delta)
    {
        state.Shift(task, node);
        Change += delta;
    }

    public readonly double SwapDelta(int task, int other, double limit) => IEnergy.Refused;

    public readonly void Swap(int task, int other, double delta) =>
        throw new NotSupportedException("Tasks change nodes one by one: both would hold two places.");
}
