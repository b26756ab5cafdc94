using System.Collections.Concurrent;
using Lepton.Client;
using Lepton.Conservation.Tests.Drawing;
using Lepton.Conservation.Tests.Fleets;
using Lepton.Conservation.Tests.Judging;

namespace Lepton.Conservation.Tests;

/// <summary>Runs the seeds of a batch on one fleet: in rounds, each with a fault. Then time passes.</summary>
internal sealed class Batch : IAsyncDisposable
{
    private const int LossesShown = 8, LinesShown = 60;

    private readonly ConcurrentDictionary<int, List<Loss>> _losses = [];
    private readonly ConcurrentDictionary<int, string> _statuses = [];
    private readonly BatchPlan _plan;
    private readonly SmallDisk _scratch;
    private readonly List<SeedJob> _jobs;

    private Batch(BatchPlan plan, SmallDisk scratch)
    {
        (_plan, _scratch, Fleet) = (plan, scratch, new SmallFleet(plan, scratch.Folder));
        _jobs = [.. plan.Seeds.Select(seed => new SeedJob(seed, Fleet, scratch.Folder))];
    }

    public SmallFleet Fleet { get; }

    /// <summary>By seed.</summary>
    public IReadOnlyDictionary<int, List<Loss>> Losses => _losses;

    public static async Task<Batch> Open(BatchPlan plan) =>
        new(plan, await SmallDisk.Mount(Directory.CreateTempSubdirectory("lepton-keep-").FullName, 1 << 30));

    public async Task Run()
    {
        try
        {
            await RunRounds();

            // A rule may take everything in the end, which would hide what was lost before.
            if (_plan.Rule != Rule.None) await JudgeAll();
            await LetTimePass();
            await JudgeAll();
        }
        catch (Exception stuck) when (stuck is TimeoutException or LeptonException)
        {
            foreach (var job in _jobs) _losses.TryAdd(job.Plan.Seed, [new("the fleet is stuck", stuck.Message)]);
            foreach (var line in Fleet.LogsOf("")) Fleet.Note(line);
            if (Fleet.Silos.Count > 0) Fleet.Note((await Fleet.Run("nodes")).Said);
        }
    }

    public async Task RunRounds()
    {
        await Fleet.Start();
        foreach (var round in _plan.Rounds) await Run(round.Fault, _jobs.FindAll(j => round.Seeds.Contains(j.Plan)));
    }

    public async Task JudgeAll()
    {
        foreach (var some in _jobs.Chunk(10)) await Each(some, job => Judged(job, isEarly: false));
        Fleet.Note("all jobs are judged");
    }

    /// <summary>Returns all losses, and lets their seeds take part again.</summary>
    public List<Loss> Forgive()
    {
        List<Loss> all = [.. _losses.Values.SelectMany(losses => losses)];
        _losses.Clear();
        return all;
    }

    /// <summary>What has happened to the fleet, and what each failed seed lacks.</summary>
    public string Report()
    {
        List<string> lines = [$"{_plan}", .. Fleet.History];
        foreach (var (seed, losses) in _losses.OrderBy(one => one.Key))
        {
            lines.Add($"FAILED with LEPTON_KEEP_SEEDS={_plan.Range}: {_plan.Seeds.Single(one => one.Seed == seed)}");
            lines.AddRange(losses.SkipLast(1).Take(LossesShown).Append(losses[^1]).Select(loss => $"  - {loss}"));
            var status = _statuses.GetValueOrDefault(seed, "").Split('\n');
            lines.AddRange(status.Take(LinesShown).Select(line => $"    | {line}"));
        }

        return string.Join('\n', lines);
    }

    public async ValueTask DisposeAsync()
    {
        _jobs.ForEach(job => job.Dispose());
        await Fleet.DisposeAsync();
        await _scratch.DisposeAsync();
        Directory.Delete(_scratch.Folder);
    }

    private async Task Run(Fault? fault, List<SeedJob> jobs)
    {
        IEnumerable<SeedJob> Those(Timing timing) => jobs.Where(job => job.Plan.Timing == timing);

        // The operator keeps up with what the jobs store.
        foreach (var silo in Fleet.Silos) Fleet.Reset(silo.Disk);
        await Each(jobs, job => job.Start());
        await Each(Those(Timing.Before), job => job.End());
        List<Task> open = [Each(Those(Timing.JustBefore), job => job.End())];
        if (fault is null) Meanwhile();
        else await new Faults(Fleet).Do(fault, Meanwhile);
        await Task.WhenAll([.. open, Each(Those(Timing.After), job => job.End())]);
        await Each(jobs, job => job.Delete());
        Fleet.Note($"the jobs of the seeds to {jobs[^1].Plan.Seed} have ended");

        void Meanwhile()
        {
            open.Add(Each(Those(Timing.During), job => job.End()));
            open.Add(Each(Those(Timing.Before), job => job.Plan.IsDownloadedEarly ? Judged(job, true) : job.Delete()));
        }
    }

    private async Task LetTimePass()
    {
        await Patiently.Until("the pool to return its machine", () =>
            Task.FromResult(_plan.IsCrowded || !Fleet.Machines.Any(machine => machine.IsRented)));
        Fleet.Note($"{_plan.Later.Days} days pass");
        foreach (var silo in Fleet.Silos) silo.Clock.Jump(_plan.Later);

        // What one region removes may free files in the other.
        foreach (var silo in Fleet.Silos.Concat(Fleet.Silos)) await silo.Sweep();

        // A grain may remember a job that the store has lost.
        await Task.WhenAll(Fleet.Silos.Select(silo => silo.Stop()));
        foreach (var silo in Fleet.Silos) await silo.Start();
        await Fleet.AllReady();
    }

    private async Task Judged(SeedJob job, bool isEarly)
    {
        var judge = new Judge(Fleet, job);
        if (await (isEarly ? judge.Early() : judge.Final()) is [_, ..] losses) await Fail(job, losses);
    }

    /// <summary>Acts for all seeds at once. A seed that has failed takes no further part.</summary>
    private Task Each(IEnumerable<SeedJob> some, Func<SeedJob, Task> act) =>
        Task.WhenAll(some.Where(job => !_losses.ContainsKey(job.Plan.Seed)).Select(async job =>
        {
            try
            {
                await act(job);
            }
            catch (Exception failure) when (failure is TimeoutException or LeptonException or InvalidOperationException)
            {
                await Fail(job, [new("the job is stuck", failure.Message)]);
                job.Dispose();
            }
        }));

    private async Task Fail(SeedJob job, List<Loss> losses)
    {
        _losses[job.Plan.Seed] = losses;
        if (job.Id.Length == 0) return;
        var statuses = new List<string>();
        for (var i = 0; i < job.Tasks.Count; i++) statuses.Add((await Fleet.Run("status", $"{job.Id}/{i}")).Said);
        _statuses[job.Plan.Seed] = string.Join('\n', [.. statuses, .. Fleet.LogsOf(job.Id)]);
    }
}
