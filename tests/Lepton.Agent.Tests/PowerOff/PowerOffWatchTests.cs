using Lepton.Agent.PowerOff;
using Lepton.Model;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Agent.Tests.PowerOff;

[IntegrationTier]
public sealed class PowerOffWatchTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-off-").FullName;
    private readonly FakeTimeProvider _time = new();

    private string Command => Path.Combine(_folder, "off.sh");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Runs_the_command_only_after_the_whole_time_without_lease_and_attempt()
    {
        await WriteCommand(Command);
        var watch = Watch();
        Assert.False(await LookAfter(watch, 29));
        watch.Leased();
        Assert.False(await LookAfter(watch, 29));
        watch.IsIdle = () => false;
        Assert.False(await LookAfter(watch, 600));
        watch.IsIdle = () => true;
        Assert.False(await LookAfter(watch, 29));
        Assert.False(File.Exists($"{Command}.ran"));

        Assert.True(await LookAfter(watch, 1));

        Assert.True(File.Exists($"{Command}.ran"));
    }

    [Theory]
    [InlineData("us-east", false, true)]
    [InlineData("us-east", true, false)]
    [InlineData("eu-west", false, false)]
    public void A_paused_attempt_keeps_the_machine_on_unless_its_task_restarts_elsewhere(
        string owner, bool isBuddy, bool keepsOn)
    {
        var node = new NodeId(new RegionId("us-east"), "gpu-1");
        var task = new TaskId(new JobId(new RegionId(owner), new string(isBuddy ? 'B' : '0', 26)), 0);

        Assert.Equal(keepsOn, PowerOffWatch.KeepsOn(node, task, isPaused: true));
        Assert.True(PowerOffWatch.KeepsOn(node, task, isPaused: false));
    }

    [Fact]
    public async Task Tries_a_failed_command_again_after_the_same_time()
    {
        var watch = Watch();
        Assert.False(await LookAfter(watch, 30));
        await WriteCommand(Command);

        Assert.False(await LookAfter(watch, 29));
        Assert.True(await LookAfter(watch, 1));
    }

    /// <summary>Writes a command that only notes its run in a file beside it.</summary>
    internal static async Task WriteCommand(string path)
    {
        // A file that this process has open for writing while it starts another cannot be executed.
        const string Script = """printf '#!/bin/sh\necho ran >>"$0.ran"\n' >"$1" && chmod 700 "$1" """;
        using var writer = System.Diagnostics.Process.Start("sh", ["-c", Script, "sh", path]);
        await writer.WaitForExitAsync();
    }

    private PowerOffWatch Watch() => new(new(TimeSpan.FromMinutes(30), Command), _time, NullLogger.Instance);

    private Task<bool> LookAfter(PowerOffWatch watch, int minutes)
    {
        _time.Advance(TimeSpan.FromMinutes(minutes));
        return watch.Look(CancellationToken.None);
    }
}
