using Lepton.Cli.Doctor.Probes;

namespace Lepton.Cli.Tests.Doctor;

public sealed class ProbeVerdictTests
{
    private readonly LimitProbes _limits = new(isContainer: false);

    [Theory]
    [InlineData("OutOfMemory", "", "ok")]
    [InlineData("Completed", "", "fail")]
    [InlineData("ExitNonZero", "", "fail")]
    [InlineData("Completed", "missing=dd", "skip")]
    [InlineData("Waiting", "", "skip")]
    public void Only_a_kill_proves_the_memory_limit(string end, string log, string level) =>
        Assert.Equal(level, _limits.Memory("memory", new(end, "why", log)).Level);

    [Theory]
    [InlineData("percent=10 nr_throttled=29", "ok")]
    [InlineData("percent=97 nr_throttled=3", "fail")]
    [InlineData("percent=10 nr_throttled=0", "skip")]
    [InlineData("", "skip")]
    public void A_busy_machine_proves_no_cpu_limit(string log, string level) =>
        Assert.Equal(level, _limits.Cpu("cpu", Printed(log)).Level);

    [Theory]
    [InlineData("files=8 allowed=1 opened=1", true, "ok")]
    [InlineData("files=8 allowed=1 opened=1 unlisted=Failed", true, "fail")]
    [InlineData("files=0 allowed=0 opened=0", true, "fail")]
    [InlineData("files=2 allowed=0 opened=0", false, "fail")]
    [InlineData("files=2 allowed=1 opened=0", false, "skip")]
    public void The_granted_gpu_must_open(string log, bool hasDriver, string level) =>
        Assert.Equal(level, GpuProbes.Opens("gpu", Printed(log), hasDriver).Level);

    [Fact]
    public void An_index_must_open_the_granted_GPU()
    {
        Assert.Null(GpuProbes.Index("gpu", Printed("opened=1")));
        Assert.Equal("ok", Of("GPU-a"));
        Assert.Equal("fail", Of("GPU-b"));

        static string Of(string found) =>
            GpuProbes.Index("gpu", Printed($"index=1\ngranted=GPU-a\nfound={found}"))!.Level;
    }

    [Theory]
    [InlineData(1, 0, "ok")]
    [InlineData(1, 1, "fail")]
    [InlineData(2, 0, "fail")]
    [InlineData(0, 0, "skip")]
    public void No_other_gpu_may_open(int one, int none, string level) =>
        Assert.Equal(level, GpuProbes.NoOther("gpu", Printed($"allowed={one}"), Printed($"allowed={none}")).Level);

    [Theory]
    [InlineData("met0=yes met1=yes", "ok")]
    [InlineData("met0=yes", "fail")]
    [InlineData("missing=b", "skip")]
    public void Both_members_must_meet(string log, string level) =>
        Assert.Equal(level, GangProbe.Judge("a and b", Printed(log)).Level);

    private static ProbeResult Printed(string log) => new(ProbeResult.Completed, "", log.Replace(' ', '\n'));
}
