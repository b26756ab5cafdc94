using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling.Placement;
using Lepton.Scheduling.Queueing.Reserving;
using Lepton.Scheduling.StateMachines.Regions.Books;

namespace Lepton.Scheduling.StateMachines.Regions.Rooms;

/// <summary>How many members of a gang fit at the same time.</summary>
internal sealed class GangTrial(RegionBooks books)
{
    public int Fitting(TaskShape shape, int queue, TenantId tenant, TaskTemplate template, JobId job) =>
        Pieces(shape, queue, tenant, template, job, template.GangLeast).Sum(piece => piece.Count);

    /// <summary>Places so many as a pass would, and takes them off again.</summary>
    /// <returns>How many stand on which node; fewer than asked when there is no room for more.</returns>
    public ImmutableArray<Piece> Pieces(
        TaskShape shape, int queue, TenantId tenant, TaskTemplate template, JobId job, int members)
    {
        var forAll = books.Admission.Admit(shape, queue, members) ?? shape;
        if (shape.Neighbours is { Site: { } site } rules) site.Settle(forAll, members, rules);
        var nodes = new SortedDictionary<int, int>();
        using var trial = new Trial(books);
        while (trial.Placed < members
            && books.Admission.AdmitMember(shape, queue, members - trial.Placed) is { } admitted
            && books.Picker.PickHere(admitted) is { Node: { } node } place)
        {
            trial.Place(job, tenant, template, shape, place);
            trial.Charge(queue, books.Desk.Granted(shape, place), shape);
            nodes[node.Number] = nodes.GetValueOrDefault(node.Number) + 1;
        }

        return [.. nodes.Select(node => new Piece(node.Key, node.Value))];
    }
}
