using Lepton.Model;

namespace Lepton.Scheduling.Tests.StateMachines.Regions;

public sealed class ReplicaCacheTests
{
    [Theory]
    [InlineData(1, 1, true, 1)]
    [InlineData(1, 1, false, 0)]
    [InlineData(1, 0, true, 0)]
    [InlineData(2, 1, true, 0)]
    [InlineData(2, 2, true, 2)]
    public void Old_replicas_free_a_cache_only_if_each_is_claimed(int old, int claimed, bool fillCache, int cancelled)
    {
        var region = RegionHarness.Confirmed(Some.Settings()).WithNodes(Some.N1);
        region.Ask(Specs.Says(Some.N1, 2, Some.Node() with { Abilities = TaskNeeds.AllOfAgents }));
        for (var i = 0; i < old; i++) Start($"old{i}", "v1", null);
        for (var i = 0; i < old; i++) Start($"new{i}", "v2", i < claimed ? new JobId(Some.East, $"old{i}") : null);

        for (var i = 0; i < old; i++)
        {
            var attempt = new AttemptId(new TaskId(new JobId(Some.East, $"new{i}"), 0), 1);
            var waits = new TaskWaits(attempt, region.Now, AttemptEndCause.NotStarted, "full", null, 0, null);
            region.Ask(waits with { ReplicasFillCache = fillCache });
        }

        Assert.Equal(
            Enumerable.Range(0, cancelled).Select(i => $"old{i}"),
            region.AllSent.Select(sent => sent.Body).OfType<CancelTask>().Select(cancel => cancel.Task.Job.Key));

        void Start(string job, string version, JobId? replaces)
        {
            var template = Some.Template(500) with
            {
                Replica = new ReplicaSpec("chat", null, TimeSpan.FromHours(1)) { Replaces = replaces },
                Inputs = [PinnedInput.Of("model", new("s3://b/model", 1, version), null)],
            };
            region.Ask(Specs.Ready(Specs.Job(Specs.Group("only", 0, 1, template)), new JobId(Some.East, job)));
            region.AnswerDispatches();
        }
    }
}
