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

    private AttemptId Build(EnvironmentStore store, string key, int daysAgo, string team = "default")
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
        var home = store.Enter(new Assignment(new AttemptId(task, 1), default, run), null).Environment!.Home;
        File.WriteAllText(Path.Combine(home, "ready"), "");
        Directory.SetLastWriteTimeUtc(home, DateTime.UtcNow.AddDays(-daysAgo));
        return new AttemptId(task, 1);
    }
}
