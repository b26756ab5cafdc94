using Lepton.Contracts;
using Lepton.Grains.Jobs;
using Lepton.Hosting;
using Lepton.Model;

namespace Lepton.Grains.Tests.Queries;

public sealed class RangeReaderTests
{
    private static readonly JobId Job = new(new("us-east"), "job");

    [Theory]
    [InlineData(true, 0, 5)]
    [InlineData(false, 5, 0)]
    public async Task Only_accepted_ranges_are_read_in_either_order(bool isOrdered, params int[] firsts)
    {
        // The row of item 10 was never accepted, and its number has gone to another range since.
        RangeRow[] rows =
            [Row(0, 5), Row(0, 5).ByItem(), Row(1, 0), Row(1, 0).ByItem(), Row(1, 10).ByItem(), Row(2, 15)];
        var store = new MemoryRegionStore();
        await store.Write([.. rows.Select(row => new RowWrite(row.Key, 0, new(row, [])))], default);
        var known = new MapRanges(new(20, 10, 0), IsOver: false) { Accepted = 2 };
        var template = new TaskTemplate { Group = "map", Command = [], Demand = new(default) };
        var job = new JobRow
        {
            Job = Job,
            Spec = new() { Kind = "Job", Name = "job", Groups = [new("map", 0, 1, template, [], [], [])] },
            BodyHash = "",
            SubmittedAt = default,
            Phase = JobPhase.Active,
        };

        var reader = new RangeReader(store, TimeProvider.System, _ => Task.FromResult<Reply>(known));
        var read = Assert.IsType<MapRanges>(await reader.Read(job, new("map", isOrdered, 0)));

        Assert.Equal(firsts, read.Ranges.Select(range => range.First));
    }

    private static RangeRow Row(int number, int first) =>
        new(Job, 0, number, new(first, 5, new("results", Job.Owner, "00", 1)), default);
}
