using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;
using Lepton.Server.Services;

namespace Lepton.Server;

/// <summary>Names the schedules, services and jobs that depend on something which is being removed.</summary>
internal sealed class Dependents(
    RegionId self, TimeProvider time, MachineAsker asker, OwnGrains own, ScheduleFinder schedules, JobListTopic jobs)
{
    private const int MostNamed = 20;

    /// <summary>A removal does not wait longer for a silent region.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(15);

    public Task<ImmutableArray<string>> OfQueue(string queue) => Warn(
        $"Queue {queue} is still named by",
        (names, cancel) =>
            Services(names, (service, spec) => spec.Queue == queue && service.Regions.Contains(self), cancel),
        (names, cancel) => Schedules(names, null, row => new(row.Spec.Queue == queue), cancel));

    public Task<ImmutableArray<string>> OfSecret(TenantId team, string name)
    {
        return Warn(
            $"Without secret {name}, nothing more can start for",
            (names, cancel) => Services(names, (_, spec) => Uses(spec), cancel),
            (names, c) => Schedules(names, team, async row => Uses((await schedules.Read(row.Id, c))?.Spec), c));

        bool Uses(JobSpec? spec) =>
            spec?.Tenant == team && spec.Templates().Any(task => task.Secrets?.ContainsValue(name) == true);
    }

    public Task<ImmutableArray<string>> OfUser(string user) => Warn(
        $"This continues in the name of {user}",
        (names, cancel) => Services(names, (service, _) => service.Owner == user, cancel),
        (names, cancel) => Schedules(
            names,
            null,
            row => new(row.Phase == SchedulePhase.Active && (row.Spec.User ?? row.ChangedBy) == user),
            cancel),
        async (names, cancel) =>
        {
            var found = await jobs.ListJobsAsync(new JobFilter { User = user, LiveOnly = true }, cancel);
            names.AddRange(found.Items.Select(job => $"job {job.Name} ({job.Id})"));
        });

    public Task<ImmutableArray<string>> OfRegion(RegionId region) => Warn(
        $"Only {region} has",
        (names, cancel) => Services(names, (service, _) => service.Regions.SequenceEqual([region]), cancel),
        (names, cancel) => Schedules(names, null, row => new(row.Id.Owner == region && !row.Id.IsBuddy()), cancel));

    /// <summary>Makes a sentence of the names that some searches find.</summary>
    public async Task<ImmutableArray<string>> Warn(
        string start, params Func<List<string>, CancellationToken, Task>[] searches)
    {
        var (names, warnings) = (new List<string>(), ImmutableArray<string>.Empty);
        using var limit = new CancellationTokenSource(s_patience, time);
        foreach (var search in searches)
        {
            try
            {
                await search(names, limit.Token);
            }
            catch (Exception silent) when (silent is LeptonException or OperationCanceledException)
            {
                warnings = ["Some regions did not say which of their work depends on it."];
            }
        }

        var more = names.Count > MostNamed ? " and more" : "";
        if (names.Count == 0) return warnings;
        return [$"{start}: {string.Join(", ", names.Take(MostNamed))}{more}.", .. warnings];
    }

    private async Task Schedules(
        List<string> names, TenantId? team, Func<ScheduleRow, ValueTask<bool>> depends, CancellationToken cancel)
    {
        var found = await schedules.List(team, cancel);
        foreach (var row in found.Rows)
        {
            if (await depends(row)) names.Add($"schedule {row.Spec.Tenant}/{row.Spec.Name}");
        }

        if (found.Missing is [var silent, ..]) throw LeptonException.Of(ProblemCodes.RegionUnreachable, silent.Why);
    }

    private async Task Services(
        List<string> names, Func<ServiceDefinition, JobSpec, bool> depends, CancellationToken cancel)
    {
        foreach (var name in await own.Read(grains => grains.GetGrain<IServiceListGrain>(0).List()))
        {
            if (!ServiceId.TryParse(name, out var id) || await Read(id.In(self)) is not { } service) continue;

            // A region outside the residency has no revisions.
            if (!service.Allows(self)) service = await Read(id.In(service.Regions[0])) ?? service;
            var running = service.Revisions.Where(one => one.Id == service.Current || one.Id == service.Stable);
            if (running.Any(revision => depends(service, revision.Spec))) names.Add($"service {name}");
        }

        async Task<ServiceDefinition?> Read(Address at) =>
            (await asker.Find<ServiceDescription>(at, new DescribeService(), cancel))?.Definition;
    }
}
