using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests;

/// <summary><c>lepton drill</c> as a process: a region of real silos is killed, and its folder deleted.</summary>
[LongTier]
public sealed class DrillTests : IDisposable
{
    private readonly string _temporary = Directory.CreateTempSubdirectory("lepton-e2e-").FullName;

    [Fact]
    public async Task No_work_is_lost_with_a_region()
    {
        using var drill = Start();
        var (output, error) = (drill.StandardOutput.ReadToEndAsync(), drill.StandardError.ReadToEndAsync());
        await drill.WaitForExitAsync();

        Assert.True(drill.ExitCode == 0, await output + await error);
        var lines = (await output).Split('\n');
        Assert.Contains(lines, line => line.Contains("has taken over", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.Contains("4 lost tasks run again, 4 from a", StringComparison.Ordinal));
        Assert.Equal(6, lines.Count(line => line.StartsWith("ok ", StringComparison.Ordinal)));
        Assert.All(lines, line => Assert.True(line.Length <= 80, line));
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task Leaves_nothing_behind_when_it_is_stopped()
    {
        using var drill = Start();
        while (!drill.HasExited && !Programs.OfHome(_temporary).Any(IsSilo)) await Task.Delay(50);
        Programs.Signal(drill.Id, Programs.SigTerm);
        await drill.WaitForExitAsync();

        Assert.Equal(130, drill.ExitCode);
        AssertNothingIsLeft();

        static bool IsSilo(int pid) => Programs.CommandLine(pid).Contains("Lepton.Silo.dll", StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_temporary, recursive: true);

    private void AssertNothingIsLeft()
    {
        Assert.Empty(Programs.OfHome(_temporary));
        Assert.Empty(Directory.GetDirectories(_temporary));
    }

    private Process Start() => Process.Start(new ProcessStartInfo("dotnet")
    {
        ArgumentList = { Programs.Cli, "drill", "--port", $"{ReservedPorts.Block(9)}", "--timeout", "8m" },
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment = { ["TMPDIR"] = _temporary },
    })!;
}
