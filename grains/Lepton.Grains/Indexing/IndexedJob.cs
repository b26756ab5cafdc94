using Lepton.Contracts;
using Lepton.Grains.Queries;
using Lepton.Model;

namespace Lepton.Grains.Indexing;

internal sealed class IndexedJob(JobFacts facts)
{
    public JobFacts Facts => facts;

    /// <summary>Null until a list has looked at its tasks.</summary>
    public IndexedTask[]? Tasks { get; set; }

    /// <summary>Of an ended job: the value that comes first in the order last asked for.</summary>
    public Tuple<ListSort, SortValue>? First { get; set; }
}

/// <summary>What lists filter and sort a task by, in 24 bytes. Times are ticks, and 0 is none.</summary>
/// <param name="Place">Its number in <see cref="ListIndex.Places"/>.</param>
internal readonly record struct IndexedTask(long Started, long Ended, int Place, TaskPhase Phase);
