using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server;
using Lepton.Simulation.Replaying;
using Lepton.Specs;

namespace Lepton.Cli.Tuning;

/// <summary>Turns a history into the input of a replay.</summary>
internal static class HistoryMap
{
    public static TunedSettings SettingsOf(History history) => new(
        history.Scheduling.Reservations,
        TimeSpan.FromSeconds(history.Scheduling.ReserveAfterSeconds),
        TimeSpan.FromSeconds(history.Scheduling.MinimumRunSeconds),
        TimeSpan.FromSeconds(history.Scheduling.UsageHalfLifeSeconds));

    /// <returns>The work, and the number of jobs whose spec this version cannot read.</returns>
    public static (RecordedWork Work, int Unread) WorkOf(History history, CancellationToken cancel)
    {
        var region = new RegionId(history.Region);
        var settings = new RegionSettings
        {
            Region = region,
            Fleet = [region],
            StandbyNodes = history.Scheduling.StandbyNodes,
            StandbyPercent = history.Scheduling.StandbyPercent,
            Queues = [.. history.Scheduling.Queues.Select(SchedulingMap.Of)],
        };
        var ran = history.Jobs.Where(job => !job.Tasks.IsEmpty).ToList();
        var specs = ran.Select(job => job.Spec).Distinct().ToDictionary(text => text, text =>
        {
            cancel.ThrowIfCancellationRequested();
            return SpecReader.Read(text, SpecFormat.Detect, SpecContext.None).Spec;
        });
        var read = from job in ran where specs[job.Spec] is not null select (job, specs[job.Spec]!);
        var jobs = JobsOf(history, read).OfType<RecordedJob>().OrderBy(job => job.ArrivedAt).ToImmutableArray();
        var nodes = history.Nodes.Where(node => node.State is not (nameof(NodePhase.Lost) or NodeDetail.NoAgent))
            .OrderBy(node => node.Id, StringComparer.Ordinal)
            .Select(node => (new NodeId(region, node.Id[(node.Id.IndexOf('/') + 1)..]), SpecOf(node)));
        return (new RecordedWork(settings, [.. nodes], jobs), ran.Count - jobs.Length);
    }

    private static IEnumerable<RecordedJob?> JobsOf(History history, IEnumerable<(HistoryJob Job, JobSpec Spec)> jobs)
    {
        var ends = history.Jobs.ToLookup(job => job.Id, job => job.EndedAt);
        var models = history.Nodes.ToDictionary(node => node.Id, ModelOf);
        var all = jobs.Select(one => (one.Job, one.Spec, Runs: RunsOf(one.Job, one.Spec, models).ToList())).ToList();
        var speeds = (from one in all from run in one.Runs group run.Past by (one.Job.Team, one.Spec.Name, run.Group))
            .ToDictionary(kind => kind.Key, kind => new PastSpeeds(kind));
        foreach (var (job, spec, runs) in all)
        {
            // A job that waits for other jobs arrives at their recorded end.
            var awaited = (spec.After?.Jobs ?? []).SelectMany(id => ends[id.ToString()]);
            yield return RecordedJob.Of(
                spec with { Tenant = job.Team is null ? TenantId.Default : new TenantId(job.Team) },
                awaited.Append(job.SubmittedAt).Max()!.Value,
                runs.ToLookup(run => run.Group, run => run.Past.ToRecorded(speeds[(job.Team, spec.Name, run.Group)])));
        }
    }

    /// <summary>Every member of an elastic gang gets the run of the first, which took part in all starts.</summary>
    private static IEnumerable<(string Group, PastRun Past)> RunsOf(
        HistoryJob job, JobSpec spec, Dictionary<string, string> models) =>
        from step in spec.Groups
        join task in job.Tasks on step.Name equals task.Group into tasks
        from gang in tasks.Chunk(Math.Max(1, step.Template.GangSize))
        let shared = step.Template.IsElasticGang ? new PastRun(gang[0], gang, step.Template, models) : null
        from member in gang
        select (step.Name, shared ?? new PastRun(member, gang, step.Template, models));

    /// <summary>Empty unless all devices of the node are alike, because an attempt names only its node.</summary>
    private static string ModelOf(NodeDetail node) =>
        node.Devices.OrEmpty().Select(d => DeviceName.Of(d.Model, d.MigProfile)).Distinct().ToList() is [var only]
            ? only
            : "";

    private static NodeSpec SpecOf(NodeDetail node)
    {
        var devices = node.Devices.OrEmpty();
        return new NodeSpec(
            new Capacity(node.Total.MilliCpu, node.Total.MemoryBytes),
            [.. devices.Select((device, index) => DeviceOf(device, index, devices))],
            node.Labels ?? ImmutableSortedDictionary<string, string>.Empty,
            node.AgentVersion)
        {
            DriverVersion = node.DriverVersion,
            CudaVersion = node.CudaVersion,
            Isolation = node.Isolation.OrEmpty().Aggregate(
                IsolationAbilities.None, (all, name) => all | Known<IsolationAbilities>(name)),
            Taints = [.. node.Taints.OrEmpty().Select(text => Taint.Parse(text, out _)).OfType<Taint>()],
            Teams = [.. (node.Teams ?? []).Select(team => new TenantId(team))],
            TeamIsolation = Known<TeamIsolation>(node.TeamIsolation),
        };
    }

    private static Device DeviceOf(DeviceDetail device, int index, ImmutableArray<DeviceDetail> all) =>
        new(device.Uuid, Known<DeviceKind>(device.Kind), device.Model, device.MemoryBytes, device.Emulated)
        {
            Index = index,
            Island = device.Island,
            ParentUuid = device.Parent,
            MigProfile = device.MigProfile,
            MigMode = all.Any(other => other.Parent == device.Uuid),
            ComputeCapability = ComputeCapability.TryParse(device.ComputeCapability ?? "", out var its) ? its : null,
        };

    /// <summary>A name of a later version reads as the default.</summary>
    private static T Known<T>(string? name)
        where T : struct, Enum => Enum.TryParse<T>(name, out var value) ? value : default;
}
