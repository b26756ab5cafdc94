using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.FairShare;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>
/// A look at the books as if something were otherwise. Everything that was changed for it is put back at its end.
/// </summary>
internal sealed class Trial(RegionBooks books) : IDisposable
{
    /// <summary>Indexes that no task has.</summary>
    private const int Imagined = 1 << 30;

    private readonly List<(NodeEntry Node, string? HeldFor)> _opened = [];
    private readonly List<TaskId> _placed = [];
    private readonly List<(QuotaBook Quotas, int Queue, long[] Amounts)> _charged = [];

    public int Placed => _placed.Count;

    /// <summary>As if nobody held the room of a node.</summary>
    public void Open(NodeEntry node)
    {
        _opened.Add((node, node.HeldFor));
        node.HeldFor = null;
    }

    /// <summary>As if one more task of a job were on its way to a node.</summary>
    public void Place(JobId job, TenantId tenant, TaskTemplate template, TaskShape shape, in Choice place)
    {
        var task = new TaskId(job, Imagined + _placed.Count);
        if (books.Near.IsOn) books.Near.Enter(task, tenant, template, place.Node, books.Self);
        books.Ledger.Offer(task, 0, place.Node!.Id, shape, place.Devices);
        _placed.Add(task);
    }

    /// <summary>As if a queue held so much more of its quota; less where the amounts are negative.</summary>
    /// <param name="shape">Whose amounts they are; null: of tasks that can be preempted.</param>
    public void Charge(int queue, long[] amounts, TaskShape? shape = null)
    {
        var quotas = shape is null ? books.Desk.Quotas : books.Desk.QuotasOf(shape);
        quotas.Charge(queue, amounts);
        _charged.Add((quotas, queue, amounts));
    }

    public void Dispose()
    {
        foreach (var (quotas, queue, amounts) in _charged) quotas.Release(queue, amounts);
        foreach (var task in _placed)
        {
            books.Near.Leave(task);
            books.Ledger.Retract(task);
        }

        foreach (var (node, heldFor) in _opened) node.HeldFor = heldFor;
    }
}
