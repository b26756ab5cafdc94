using Lepton.Contracts;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Hosting.Tests;

/// <summary>Working files leave ample space for outputs.</summary>
public sealed class WorkingFileSpaceTests
{
    private const long MiB = 1 << 20, GiB = 1 << 30;

    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(200 * MiB, 100 * MiB)]
    [InlineData(64 * GiB, 10 * GiB)]
    [InlineData(10_000 * GiB, 1000 * GiB)]
    public void They_stop_where_the_space_for_outputs_begins(long total, long kept)
    {
        var space = new WorkingFileSpace(() => (kept + MiB, total), _time);

        Assert.Null(space.Refusal("n01", Of(MiB), hasBucket: false));
        Assert.NotNull(space.Refusal("n01", Of(MiB + 1), hasBucket: false));
    }

    [Fact]
    public void Two_nodes_do_not_get_the_same_space_and_a_bucket_needs_none()
    {
        var space = new WorkingFileSpace(() => (200 * MiB, 200 * MiB), _time);

        Assert.Null(space.Refusal("n01", Of(60 * MiB), hasBucket: false));
        Assert.NotNull(space.Refusal("n02", Of(60 * MiB), hasBucket: false));
        Assert.Null(space.Refusal("n02", Of(60 * MiB), hasBucket: true));

        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.Null(space.Refusal("n02", Of(60 * MiB), hasBucket: false));
    }

    private static HeldUpload Of(long bytes) => new(bytes, bytes, IsWithEnd: false);
}
