using System.Text.Json.Nodes;
using Lepton.Model;
using Lepton.Simulation.Replaying;
using Lepton.Simulation.Sharing;

namespace Lepton.Benchmarks.Sharing;

/// <summary>Puts one scenario to the region machine in virtual time, and compares the outcome.</summary>
internal sealed class ScenarioRun
{
    private static readonly DateTimeOffset s_zero = SharingWorld.Start.AddSeconds(120);

    private readonly Scenario _scenario;
    private readonly JsonNode[] _jobs;
    private readonly Replay _replay;

    public ScenarioRun(Scenario scenario)
    {
        // Running jobs start first, in their order. Those on several nodes and elastic ones take what is left.
        _scenario = scenario;
        _jobs =
        [
            .. scenario.Jobs.OrderBy(job => job["on"] is not JsonArray on ? 2 + Scenario.Number(job["at"])
                : job["min"] is not null || on.Select(node => (string)node!).Distinct().Count() > 1 ? 1 : 0),
        ];
        var (regions, until) = (scenario.Regions(), Scenario.Number(scenario["until"], 600));
        var open = Array.ConvertAll(regions, region => region with
        {
            Rebalancing = new(),
            Reservations = 0,
            Queues =
            [
                .. region.Queues.Select(queue =>
                    queue with { Quotas = [], PreemptsLowerPriority = false, FairSharePreemption = false }),
            ],
        });
        var work = new RecordedWork(open[0], scenario.Nodes, [.. _jobs.Select(Record)]) { Peers = [.. open.Skip(1)] };

        // Over days, timers may fire a twentieth of the time since the last change late.
        _replay = new Replay(
            work, new TimerDelay(TimeSpan.Zero, until > 10_000 ? 0.05 : 0, TimeSpan.FromMinutes(5)), 1);
        for (var i = 0; i < _jobs.Length && _jobs[i]["on"] is JsonArray on; i++)
        {
            foreach (var (node, _) in scenario.Nodes) _replay.Cordon(node, !on.Any(one => (string)one! == node.Name));
            _replay.AdvanceTo(SharingWorld.Start.AddMilliseconds(10 * (i + 1)), default);
        }

        foreach (var (node, _) in scenario.Nodes) _replay.Cordon(node, true);
        foreach (var region in regions) _replay.Apply(region);
        _replay.AdvanceTo(s_zero, default);
        foreach (var (node, _) in scenario.Nodes) _replay.Cordon(node, false);
        _replay.AdvanceTo(s_zero.AddSeconds(until), default);
    }

    /// <summary>Each way in which the outcome differs from the expected one.</summary>
    public IEnumerable<string> Differences()
    {
        var jobs = _jobs.Zip(_replay.Jobs).ToDictionary(one => (string)one.First["name"]!, one => one.Second);
        var expected = _scenario["expect"]!.AsObject();
        foreach (var alike in _jobs.GroupBy(Likeness, job => (string)job["name"]!))
        {
            var judged = alike.Where(expected.ContainsKey).ToList();
            var left = alike.Select(name => Running(jobs[name]).Count()).ToList();
            if (judged.TrueForAll(name => left.Remove((int)expected[name]!))) continue;
            yield return string.Join(
                ", ", judged.Select(
                    name => $"{name} runs {Running(jobs[name]).Count()} tasks, expected {expected[name]}"));
        }

        foreach (var (name, most) in _scenario["mostStops"]?.AsObject() ?? [])
        {
            var stops = jobs[name].Tasks.SelectMany(task => task.Started).Count(attempt => attempt.Stop is not null);
            if (stops > (int)most!) yield return $"{name} was stopped {stops} times, expected at most {most}";
        }

        foreach (var (name, latest) in _scenario["startBy"]?.AsObject() ?? [])
        {
            var last = (jobs[name].Tasks.Max(task => task.FirstStartedAt) - s_zero)?.TotalSeconds;
            if (!(last <= (double)latest!))
            {
                yield return $"{name} started {(last is null ? "never" : $"at {last:0}")}, expected by {latest}";
            }
        }

        foreach (var (label, most) in _scenario["mostDomains"]?.AsObject() ?? [])
        {
            var domains = _jobs.Where(job => job["gang"] is not null && job["on"] is null)
                .Select(gang =>
                    Running(jobs[(string)gang["name"]!]).Select(DomainOf).Distinct().Count()).DefaultIfEmpty().Max();
            if (domains > (int)most!) yield return $"a gang is in {domains} of {label}, expected at most {most}";

            string? DomainOf(NodeId id) =>
                _scenario.Nodes.First(node => node.Id == id).Spec.Labels.GetValueOrDefault(label);
        }

        // These are judged by what was done, which may differ from the recorded run by a twentieth.
        foreach (var (name, seen) in _scenario.Id.EndsWith("-over-time", StringComparison.Ordinal)
            ? _scenario["seen"]!.AsObject()
            : [])
        {
            var (done, before) = (jobs[name].Tasks.Count(task => task.EndedAt is not null), (int)seen!["done"]!);
            if (Math.Abs(done - before) > before / 20.0)
            {
                yield return $"{name} finished {done} tasks, expected {before}";
            }
        }
    }

    private static IEnumerable<NodeId> Running(ReplayedJob job) => job.Tasks.Select(task => task.Attempt)
        .Where(attempt => attempt is { On: not [], Stop: null }).Select(attempt => attempt!.Node);

    /// <summary>Jobs that differ only in their name and their nodes are interchangeable.</summary>
    private static string Likeness(JsonNode job) => string.Join(
        ",", job.AsObject().Where(field => field.Key is not ("name" or "on")).Select(field => field.Value is JsonValue
            ? $"{field.Key}={field.Value}"
            : $"{field.Key}={field.Value?.ToJsonString()}").Order(StringComparer.Ordinal));

    private static RecordedJob Record(JsonNode job, int number)
    {
        var at = job["on"] is null
            ? s_zero.AddSeconds(Scenario.Number(job["at"]))
            : SharingWorld.Start.AddMilliseconds(10 * number);
        return SharingWorld.Job(Scenario.SpecOf(job), at, RunTime) with { Owner = Scenario.RegionOf(job) };

        TimeSpan? RunTime(int index) => (job["seconds"] is JsonArray list ? list[index % list.Count] : job["seconds"])
            is { } seconds ? TimeSpan.FromSeconds((double)seconds) : null;
    }
}
