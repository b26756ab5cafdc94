using System.Collections.Immutable;
using Lepton.Agent.Environments;
using Lepton.Model;

namespace Lepton.Agent.Tests.Environments;

public sealed class EnvironmentStoreTests : IDisposable
{
    private readonly string _state = Directory.CreateTempSubdirectory("lepton-environments-").FullName;
    private int _tasks;

    public void Dispose() => Directory.Delete(_state, recursive: true);

    [Fact]
    public void The_least_recently_used_environment_goes_but_never_one_in_use()
    {
        ImmutableArray<string> told = [];
        var store = new EnvironmentStore(_state, TimeProvider.System)
        {
            EnvironmentsAtMost = 3,
            IsDiskLow = _ => false,
            Changed = keys => told = keys,
        };
        Build(store, "a", daysAgo: 9);
        store.Leave(Build(store, "b", daysAgo: 1));
        store.Leave(Build(store, "c", daysAgo: 5));

        Build(store, "d", daysAgo: 0);

        Assert.Equal<string>(["a", "b"], told);
        Assert.Equal<string>(["a", "b", "d"], new EnvironmentStore(_state, TimeProvider.System).Keys());
    }

    [Fact, IntegrationTier]
    public void A_task_keeps_its_folders_when_its_team_gets_a_user()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can give a folder to another user.");
        var store = NewStore();
        var before = store.Enter(Of("a"), null);
        string[] files = [$"{before.Cache}/weights", $"{before.Environment!.Home}/ready"];
        foreach (var file in files) File.WriteAllText(file, "");

        var after = store.Enter(Of("a"), new("team", 61_000, 61_000, [], _state));

        Assert.All(files, file => Assert.True(File.Exists(file), file));
        Assert.Empty(Directory.GetFiles(after.Cache));
        Assert.False(after.Environment!.WasReady);
    }

    [Fact]
    public void A_full_disk_takes_the_caches_of_idle_teams_too()
    {
        var isLow = false;
        var store = new EnvironmentStore(_state, TimeProvider.System) { IsDiskLow = _ => isLow };
        store.Leave(Build(store, "a", daysAgo: 1, team: "idle"));
        isLow = true;

        Build(store, "b", daysAgo: 0, team: "busy");

        Assert.Equal<string>(["b"], store.Keys());
        Assert.Equal(["busy"], Directory.GetDirectories(EnvironmentStore.CachesIn(_state)).Select(Path.GetFileName));
    }

    [Theory]
    [InlineData("env/version", true)]
    [InlineData("env/new", true)]
    [InlineData("env/__pycache__/version.pyc", false)]
    public void An_environment_that_a_running_task_has_changed_is_not_given_out_by_the_next_agent(
        string written, bool isChange)
    {
        var (store, running, later) = (NewStore(), Of("a"), Of("a"));
        var home = store.Enter(running, null).Environment!.Home;
        Write(home, "env/version", "1");
        Write(home, "ready", "");
        Assert.True(store.Seal(running.Attempt));
        Write(home, written, "22");

        store = NewStore();
        store.Adopt(running);
        var given = store.Enter(later, null, hasMounts: true).Environment!;

        Assert.Equal((isChange, !isChange, !isChange), (given.Home != home, given.WasReady, given.IsReadOnly));
        Assert.Equal(isChange, store.Keys().IsEmpty);
        Assert.True(Directory.Exists(home));
        store.Leave(running.Attempt);
        store.Reclaim();
        Assert.Equal([given.Home], Directory.GetDirectories(EnvironmentStore.EnvironmentsIn(_state)));
    }

    [Theory]
    [InlineData(-1, true)]
    [InlineData(1, false)]
    public void An_environment_without_a_seal_is_kept_unless_a_file_is_newer_than_its_build(int hours, bool isKept)
    {
        var home = Path.Combine(EnvironmentStore.EnvironmentsIn(_state), "a");
        Write(home, "env/version", "1");
        Write(home, "ready", "");
        File.SetLastWriteTimeUtc($"{home}/env/version", DateTime.UtcNow.AddHours(hours));

        Assert.Equal(isKept, NewStore().Enter(Of("a"), null).Environment!.WasReady);
    }

    private static void Write(string home, string name, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName($"{home}/{name}")!);
        File.WriteAllText($"{home}/{name}", text);
    }

    private EnvironmentStore NewStore() => new(_state, TimeProvider.System) { IsDiskLow = _ => false };

    private Assignment Of(string key, string team = "default")
    {
        var task = new TaskId(new JobId(new RegionId("us-east"), "job"), _tasks++);
        var template = new TaskTemplate
        {
            Group = "main",
            Command = ["true"],
            Demand = new Demand(new Capacity(1, 1)),
            Setup = new TaskSetup(SetupKind.Script, null) { Key = key },
        };
        var none = ImmutableSortedDictionary<string, string>.Empty;
        var run = new RunSpec(task, "job", new TenantId(team), template, 0, null, none, [], 50, default);
        return new Assignment(new AttemptId(task, 1), default, run);
    }

    private AttemptId Build(EnvironmentStore store, string key, int daysAgo, string team = "default")
    {
        var assignment = Of(key, team);
        var home = store.Enter(assignment, null).Environment!.Home;
        File.WriteAllText(Path.Combine(home, "ready"), "");
        Directory.SetLastWriteTimeUtc(home, DateTime.UtcNow.AddDays(-daysAgo));
        return assignment.Attempt;
    }
}
