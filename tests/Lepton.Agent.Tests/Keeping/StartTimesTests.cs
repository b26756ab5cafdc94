using System.Diagnostics;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Tests.Keeping;

public sealed class StartTimesTests
{
    private long? _told = 7;
    private int _asked;

    [Fact]
    public void The_kernel_counts_starts_on_the_same_clock()
    {
        var before = StartTimes.Now;
        using var process = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true })!;
        var after = StartTimes.Now;

        Assert.InRange(StartTimes.AskKernel(process.Id) ?? -1, before, after);
        Assert.Equal(ProcStat.Read(process.Id)?.StartTicks, StartTimes.AskKernel(process.Id));
        process.StandardInput.Close();
    }

    [Fact]
    public void A_kernel_that_has_agreed_is_asked_only_about_starts_that_span_ticks()
    {
        var times = AfterManyStartsIn(7);

        Assert.Equal(9, times.Of(1, 9, 9));
        Assert.Equal(StartTimes.Proofs, _asked);
        Assert.Equal(7, times.Of(1, 6, 8));
    }

    [Fact]
    public void A_kernel_with_another_clock_is_always_asked() => Assert.Equal(7, AfterManyStartsIn(9).Of(1, 9, 9));

    [Fact]
    public void Processes_that_were_gone_prove_nothing()
    {
        _told = null;
        var times = AfterManyStartsIn(9);

        _told = 7;
        Assert.Equal(7, times.Of(1, 9, 9));
    }

    private StartTimes AfterManyStartsIn(long tick)
    {
        var times = new StartTimes(_ =>
        {
            _asked++;
            return _told;
        });
        for (var i = 0; i < 2 * StartTimes.Proofs; i++) times.Of(1, tick, tick);
        return times;
    }
}
