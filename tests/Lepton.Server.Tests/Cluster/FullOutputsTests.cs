using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class FullOutputsTests
{
    private static readonly ImmutableArray<ArtifactRef> s_all =
        [.. Enumerable.Range(0, 1000).Select(i => new ArtifactRef($"shard-{i}", FakeFleet.West, $"{i:x64}", i))];

    private static readonly ArtifactRef s_list = new(OutputList.Name, FakeFleet.West, "ab", 7) { Listed = 1000 };
    private static readonly ImmutableArray<ArtifactRef> s_inRecord = [s_all[0], s_list];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Names_that_stand_in_a_list_are_told_as_if_the_record_had_them()
    {
        var outputs = Opening(_ => new MemoryStream(OutputList.Write(s_all)));

        Assert.Equal(s_all, await outputs.Of(s_inRecord, Cancel));
        Assert.Equal([s_all[0]], await outputs.Of([s_all[0]], Cancel));
    }

    [Fact]
    public async Task A_list_that_cannot_be_had_leaves_what_the_record_says()
    {
        var away = Opening(_ => throw new StoreUnavailableException("away", true));
        var broken = Opening(_ => new MemoryStream([1, 2]));

        Assert.Equal(s_inRecord, await away.Of(s_inRecord, Cancel));
        Assert.Equal(s_inRecord, await broken.Of(s_inRecord, Cancel));
        Assert.Equal(s_inRecord, await new FullOutputs(null).Of(s_inRecord, Cancel));
    }

    private static FullOutputs Opening(Func<ArtifactRef, Stream> open) => new((list, _) => Task.FromResult(open(list)));

    [Fact]
    public async Task One_answer_does_not_grow_without_end()
    {
        var list = OutputList.Write(s_all);
        var outputs = Opening(_ => new MemoryStream(list));
        for (var i = 0; i < FullOutputs.InOneAnswer / s_all.Length; i++)
        {
            Assert.Equal(s_all.Length, (await outputs.Of(s_inRecord, Cancel)).Length);
        }

        Assert.Equal(s_inRecord, await outputs.Of(s_inRecord, Cancel));
    }
}
