using Lepton.Agent.Attempts;

namespace Lepton.Agent.Tests.Attempts;

/// <summary>What is told of a program that failed below torchrun. The logs are PyTorch's own, shortened.</summary>
public sealed class TorchrunTextTests
{
    private const string Table = """
        E1224 02:44:39.616000 28559 site-packages/torch/distributed/elastic/multiprocessing/api.py:984] failed (exitcode: 1) local_rank: 1 (pid: 28623) of binary: /usr/bin/python
        Traceback (most recent call last):
          File "/usr/bin/torchrun", line 8, in <module>
            sys.exit(main())
        torch.distributed.elastic.multiprocessing.errors.ChildFailedError: 
        ============================================================
        train.py FAILED
        ------------------------------------------------------------
        Failures:
        [1]:
          time      : 2026-12-24_02:44:39
          rank      : 0 (local_rank: 0)
          exitcode  : -15 (pid: 28622)
          traceback : Signal 15 (SIGTERM) received by PID 28622
        ------------------------------------------------------------
        Root Cause (first observed failure):
        [0]:
          time      : 2026-12-24_02:44:39
          host      : localhost
          rank      : 1 (local_rank: 1)
          exitcode  : 1 (pid: 28623)
          error_file: <N/A>
          traceback : To enable traceback see: https://pytorch.org/docs/stable/elastic/errors.html
        ============================================================

        """;

    private const string OfBoth = """
        epoch 1
        [rank1]: Traceback (most recent call last):
        [rank1]:   File "/srv/train.py", line 5, in <module>
        [rank0]: Traceback (most recent call last):
        [rank1]:     raise ValueError("shard-7 is missing")
        [rank1]: ValueError: shard-7 is missing
        [rank0]:   File "/srv/train.py", line 6, in <module>
        [rank0]: RuntimeError: Connection closed by peer

        """;

    private const string BeforeTheyMet = """
        Traceback (most recent call last):
          File "/srv/train.py", line 1, in <module>
            import numpi
        ModuleNotFoundError: No module named 'numpi'

        """;

    [Theory]
    [InlineData(OfBoth, "the process of rank 1 failed with ValueError: shard-7 is missing")]
    [InlineData(BeforeTheyMet, "the process of rank 1 failed with ModuleNotFoundError: No module named 'numpi'")]
    public void Names_what_the_first_process_failed_of(string printed, string expected) =>
        Assert.Equal(expected, TorchrunText.WhyFailed(printed + Table));

    [Fact]
    public void A_process_that_was_killed_has_printed_nothing()
    {
        var killed = Table.Replace(
            "To enable traceback see: https://pytorch.org/docs/stable/elastic/errors.html",
            "Signal 9 (SIGKILL) received by PID 28623",
            StringComparison.Ordinal);
        Assert.Equal(
            "the process of rank 1 failed with Signal 9 (SIGKILL) received by PID 28623",
            TorchrunText.WhyFailed("epoch 1\n" + killed));
    }

    [Theory]
    [InlineData("")]
    [InlineData(OfBoth)]
    [InlineData("Root Cause (first observed failure):\n")]
    public void Other_logs_are_none_of_it(string log) => Assert.Null(TorchrunText.WhyFailed(log));

    [Theory]
    [InlineData("  what():  [PG 0 Rank 1] [Rank 1] ", "Watchdog caught collective operation timeout: WorkNCCL(7)")]
    [InlineData("  what():  ", "CUDA error: an illegal memory access was encountered")]
    public void An_abort_in_native_code_is_told_by_its_exception(string before, string cause) => Assert.EndsWith(
        $"failed with {cause}",
        TorchrunText.WhyFailed($"{before}{cause}\nframe #0: c10::Error::Error\n{Table}"),
        StringComparison.Ordinal);
}
