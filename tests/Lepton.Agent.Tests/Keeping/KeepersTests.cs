using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Tests.Kit;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>Agents and keepers of different builds, one after the other on one folder.</summary>
[IntegrationTier]
public sealed class KeepersTests : IAsyncDisposable
{
    private readonly Bench _bench = new();

    public ValueTask DisposeAsync() => _bench.DisposeAsync();

    [Fact]
    public async Task A_keeper_of_an_older_build_stays_with_its_tasks_and_the_next_agent_hears_how_they_end()
    {
        var (running, ended) = (_bench.Assignment(["unused"]), _bench.Assignment(["unused"]));
        using (var older = new Keepers(_bench.Folder, _bench.Exits, build: "older"))
        {
            foreach (var assignment in new[] { running, ended }) AttemptFolder.Of(_bench.Folder, assignment.Attempt).Create(assignment);
            await older.Start(_bench.Plan(running.Attempt, "sh", "-c", "while [ ! -e go ]; do sleep 0.05; done; exit 7"));
            var process = await older.Start(_bench.Plan(ended.Attempt, "sh", "-c", "exit 8"));
            await Within.Limit(process.Exited, "one of them to end");
        }

        await _bench.Host.Recover((_, _, end) => Assert.Null(end));
        Assert.Equal(8, (await _bench.Reports.HasEnded(ended.Attempt)).ExitCode);
        var own = await _bench.Keepers.Begin();
        Assert.Equal(2, _bench.Keepers.Processes.Count());
        Assert.Contains(own.Pid, _bench.Keepers.Processes);
        await File.WriteAllTextAsync(_bench.InTask(running.Attempt, "go"), "");

        Assert.Equal(7, (await _bench.Reports.HasEnded(running.Attempt)).ExitCode);
    }

    [Fact]
    public void Messages_of_other_versions_are_understood_as_far_as_they_go()
    {
        var later = new Frame("start", [("id", "a"), ("colour", "red"), ("grace", "100")]) { Command = ["sh", "", "ä b\n"], Environment = ["A==", "B="] };

        var frame = Frame.Parse(later.ToBytes().AsSpan(4));

        Assert.Equal(("start", "a", 100L, "", null), (frame.Verb, frame["id"], frame.Number("grace"), frame["unknown"], frame.Number("unknown")));
        Assert.Equal(later.Command, frame.Command);
        Assert.Equal(later.Environment, frame.Environment);
        Assert.Throws<InvalidDataException>(() => Frame.Parse([9, 0, 0, 0, 1]));
        Assert.Throws<InvalidDataException>(() => Frame.Parse([]));
    }

    [Fact]
    public async Task The_folder_of_its_socket_is_the_agents_alone_and_may_have_a_long_name()
    {
        var state = Directory.CreateDirectory(Path.Combine(_bench.Folder, new string('l', 120))).FullName;
        using (var keepers = new Keepers(state, _bench.Exits))
        {
            var keeper = await keepers.Begin();
            Assert.NotEqual(0, keeper.Pid);
            if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(Path.Combine(state, "keeper")));
        }

        await Within.So(() => Directory.GetFiles(Path.Combine(state, "keeper"), "*.sock").Length == 0, "the keeper to end, having nothing to do");
    }
}
