using System.Text;
using Lepton.Model;

namespace Lepton.Hosting.Tests;

/// <summary>Compares the rows that releases introduced with what <c>stores/make.sh</c> asked of them.</summary>
internal sealed class ReleasedRows(List<Row> rows, string region, string buddy)
{
    /// <summary>Checks what 0.2.0 introduced.</summary>
    public void AssertValues() => Assert.Multiple(
        () => AssertBuddyJob(region, buddy),
        () => AssertBuddyJob(buddy, region),
        AssertPool,
        AssertServices,
        AssertLedger);

    /// <summary>Also checks what 0.3.0 introduced.</summary>
    public void AssertAllValues() => Assert.Multiple(
        AssertValues,
        () => AssertMap("squares", JobPhase.Failed, answered: 100),
        () => AssertMap("half", JobPhase.Active, answered: 50),
        AssertSchedules,
        AssertSpeeds,
        AssertGuests);

    /// <summary>Also checks what 0.4.0 introduced.</summary>
    public void AssertFleetValues() =>
        Assert.Multiple(AssertAllValues, AssertShares, AssertRoles, AssertTable, AssertSegment);

    /// <summary>Also checks what 0.5.0 introduced. Its shares have roles, and replace those of 0.4.0.</summary>
    public void AssertDataValues() => Assert.Multiple(
        AssertAllValues, AssertRoles, AssertTable, AssertSegment, AssertRecalledShares, AssertParquet, AssertCopies);

    /// <summary>Also checks what 0.6.0 introduced.</summary>
    public void AssertHeldValues() => Assert.Multiple(AssertDataValues, AssertSettings, AssertHold, AssertFailedJob);

    /// <summary>The second version has held the queue night.</summary>
    private void AssertSettings()
    {
        var versions = One<AccessRow>(_ => true).Settings.OrderBy(version => version.Number).ToList();
        Assert.Equal([(1, "queues"), (2, "queues")], versions.Select(one => ((int)one.Number, one.Sections[0].Name)));
        Assert.Equal([false, true], versions.Select(one => one.Sections[0].Json!.Contains("held")));
    }

    private void AssertHold()
    {
        var spec = One<JobRow>(row => row.Spec.Name == $"held-{region}").Spec;
        Assert.Equal((70, "admin", "review"), (spec.Priority, spec.Hold!.By, spec.Hold.Reason));

        // Its script keeps the rules with which it was accepted.
        Assert.Equal(["/bin/sh", "-c", "echo held | cat"], spec.Groups[0].Template.Command);
    }

    private void AssertFailedJob()
    {
        var job = One<JobRow>(row => row.Spec.Name == $"fails-{region}").Job;
        var end = One<TaskRow>(row => row.Task.Job == job).Attempts[^1].End!;
        Assert.Equal("notes.txt", Assert.Single(end.WorkingFiles!.Value).Name);
        var events = rows.OfType<JournalRow>().SelectMany(row => row.Entries).Where(entry => entry.Job == job);
        Assert.Equal(JournalKind.Failed, events.MaxBy(entry => entry.Number)!.Kind);
    }

    /// <summary>Each region began with one GPU. A backlog in us-east used two, until one was called back.</summary>
    private void AssertRecalledShares()
    {
        var row = One<RegionRow>(row => row.Region.Value == region);
        Assert.All(row.ShareTransfers, one => Assert.Equal(("shared", "GPU"), (one.Quota.Queue, one.Quota.Kind)));
        foreach (var role in (ShareRole[])[ShareRole.Nominal, ShareRole.Limit])
        {
            var transfers = row.ShareTransfers.Where(one => one.Quota.Role == role && !one.Quota.IsFirm).ToList();
            Assert.Contains(transfers, one => (one.From.Value, one.To.Value) == ("eu-west", "us-east"));
            Assert.Contains(transfers, one => (one.From.Value, one.To.Value) == ("us-east", "eu-west"));
            var thousandths = 1000 + transfers.Sum(one => one.To.Value == region ? one.Amount : -one.Amount);
            Assert.Equal(region == "eu-west" ? 2000 : 1000, thousandths);
        }

        var limit = Assert.Single(row.WithheldShares, one => one.Quota is { Role: ShareRole.Limit, IsFirm: false });
        Assert.Equal((3000, 0), (limit.Quota.Total, limit.Amount));
        var job = One<JobRow>(row => row.Spec.Name is "backlog-us-east" or "urgent-eu-west");
        Assert.Equal((JobPhase.Active, "shared"), (job.Phase, job.Spec.Queue));
    }

    private void AssertParquet()
    {
        AssertMap("parquet", JobPhase.Active, answered: 50);
        var map = One<JobRow>(row => row.Spec.Name == $"parquet-{region}").Spec.Groups[0].Template.Map!;
        Assert.Equal((MapItems.Parquet, "part-*.parquet"), (map.Items, map.Table!.Pattern));
        Assert.Equal("id", Assert.Single(map.Columns!.Value));

        var csv = One<JobRow>(row => row.Spec.Name == $"half-{region}").Job;
        Assert.Equal(2, One<MapsRow>(row => row.Job == csv).Maps[0].Items!.SkippedRows);
    }

    /// <summary>Three data sets of the other region were copied into the cache store, and one is pinned.</summary>
    private void AssertCopies()
    {
        (string?, bool)[] sets =
            [.. ((string[])["copied", "later", "pinned"]).Select(n => ($"s3://corpus/{buddy}/{n}/", n == "pinned"))];
        var copies = One<RegionRow>(row => row.Region.Value == region).StoredCopies;
        Assert.Equal(sets, copies.Select(copy => (copy.Uri, copy.IsPinned)).Order());
        Assert.All(copies, copy => Assert.Equal((17_000_000, buddy), (copy.SizeBytes, copy.Origin?.Value)));

        var jobs = rows.OfType<JobRow>().Where(row => row.Spec.Name == "copy-inputs").ToList();
        Assert.All(jobs, job => Assert.Equal(JobPhase.Succeeded, job.Phase));
        var templates = jobs.Select(job => job.Spec.Groups[0].Template).ToList();
        Assert.Equal(sets, templates.Select(one => ((string?)one.Inputs.Single().Uri, one.CopyTarget!.Pins)).Order());
        Assert.All(templates, one => Assert.True(one.CopyTarget!.ToStore));
    }

    /// <summary>Each region began with one GPU. First us-east needed two, and then eu-west.</summary>
    private void AssertShares()
    {
        var transfers = One<RegionRow>(row => row.Region.Value == region).ShareTransfers;
        Assert.All(transfers, one => Assert.Equal(("shared", "gpu"), (one.Quota.Queue, one.Quota.Kind)));
        Assert.Contains(transfers, one => (one.From.Value, one.To.Value) == ("us-east", "eu-west"));
        var thousandths = 1000 + transfers.Sum(one => one.To.Value == region ? one.Amount : -one.Amount);
        Assert.Equal(region == "eu-west" ? 2000 : 1000, thousandths);
    }

    private void AssertRoles()
    {
        var job = One<JobRow>(row => row.Spec.Name == $"roles-{region}");
        var gang = job.Spec.Groups[0].Template.Gang!;
        Assert.Equal((JobPhase.Active, "admin"), (job.Phase, job.Spec.User));
        Assert.Equal(
            [("trainer", 1, false), ("sampler", 2, true)],
            gang.Roles.Select(role => (role.Name, role.Ranks.Count, role.RestartsAlone)));
        Assert.Equal(gang.Roles[0].Ranks, gang.EndsWith);
        Assert.Equal(
            ["sleep 1800", "sleep 1900", "sleep 1900"],
            rows.OfType<TaskRow>().Where(row => row.Task.Job == job.Job).Select(row => row.Run!.Template.Command[^1]));
    }

    /// <summary>The file has 102 records, and the release has skipped the two empty ones.</summary>
    private void AssertTable()
    {
        var job = One<JobRow>(row => row.Spec.Name == $"half-{region}");
        Assert.Equal(MapItems.Csv, job.Spec.Groups[0].Template.Map!.Items);
        Assert.Equal(100, Assert.Single(One<MapsRow>(row => row.Job == job.Job).Maps).Items!.Total);
        var inline = rows.OfType<RangeRow>().Where(row => row.Job == job.Job).SelectMany(r => r.Results.Lines ?? []);
        Assert.Contains("""{"index":49,"result":2401}""", Encoding.UTF8.GetString([.. inline]).Split('\n'));
    }

    private void AssertSegment()
    {
        var job = One<JobRow>(row => row.Spec.Name == $"merged-{region}").Job;
        var later = rows.OfType<RangeRow>().Where(row => row.Job == job && row.Number is not null);
        var ranges = One<SegmentRow>(row => row.Job == job).Ranges.Concat(later.Select(row => row.Results));
        Assert.Equal(Enumerable.Range(0, 320), ranges.SelectMany(r => Enumerable.Range(r.First, r.Count)).Order());
    }

    private void AssertMap(string name, JobPhase phase, int answered)
    {
        var job = One<JobRow>(row => row.Spec.Name == $"{name}-{region}");
        var state = rows.OfType<MapsRow>().SingleOrDefault(row => row.Job == job.Job);
        var map = Assert.Single((state?.ApplyTo(job) ?? job).Maps);
        Assert.Equal((phase, "square", 100), (job.Phase, map.Step, map.Items!.Total));
        Assert.Equal((answered - 1, 1, "item 7: unlucky"), (map.Succeeded, map.Failed, map.FirstError));
        Assert.Equal(map.Cursor - answered, map.Workers.SelectMany(worker => worker.Leases).Sum(lease => lease.Count));

        foreach (var order in rows.OfType<RangeRow>().Where(row => row.Job == job.Job).ToLookup(r => r.Number is null))
        {
            var items = order.SelectMany(row => Enumerable.Range(row.Results.First, row.Results.Count));
            Assert.Equal(Enumerable.Range(0, answered), items.Order());
        }

        Assert.Equal(2 * map.Ranges, rows.OfType<RangeRow>().Count(row => row.Job == job.Job));
    }

    private void AssertSchedules()
    {
        var nightly = One<ScheduleRow>(row => row.Spec.Name == $"nightly-{region}");
        Assert.Equal(
            (SchedulePhase.Paused, "30 2 * * *", "Europe/Berlin", "admin"),
            (nightly.Phase, nightly.Rule.Cron, nightly.Rule.TimeZone, nightly.ChangedBy));
        var run = Assert.Single(nightly.Runs);
        Assert.Equal(JobPhase.Succeeded, One<JobRow>(row => row.Job == run.Job).Phase);

        var yearly = One<ScheduleRow>(row => row.Spec.Name == $"yearly-{region}");
        Assert.Equal((SchedulePhase.Active, "0 0 1 7 *"), (yearly.Phase, yearly.Rule.Cron));
    }

    /// <summary>The program sleeps for half a second at each step.</summary>
    private void AssertSpeeds()
    {
        var speeds = One<SpeedRow>(row => row.Kind.Contains($"trains-{region}", StringComparison.Ordinal));
        var sample = Assert.Single(speeds.Samples, sample => !sample.IsRunTime);
        Assert.StartsWith("H100", sample.On.Model, StringComparison.Ordinal);
        Assert.InRange(Math.Exp(sample.LogRate), 1, 3);
    }

    private void AssertGuests()
    {
        var guests = rows.OfType<GuestRow>().Where(row => row.Run?.JobName == $"abroad-{buddy}").ToList();
        Assert.Equal([GuestPhase.Waiting, GuestPhase.Waiting, GuestPhase.Leased], guests.Select(g => g.Phase).Order());
        Assert.All(guests, guest => Assert.Equal(buddy, guest.Attempt.Task.Owner.Value));
        Assert.All(guests, guest => Assert.Equal("sleep 1800", guest.Run!.Template.Setup!.Script));
    }

    private void AssertBuddyJob(string home, string copiedTo)
    {
        var mirror = One<MirrorRow>(row => row.Home.Value == home);
        Assert.Equal((home, copiedTo), (mirror.Holding!.Holder.Value, mirror.Holding.Buddy?.Value));
        Assert.Equal(mirror.Holding.Copy, mirror.Copy);
        Assert.NotEqual(0, mirror.Copy);

        var job = One<JobRow>(row => row.Spec.Name == $"mirrored-{home}");
        Assert.Equal((home, true, JobPhase.Succeeded), (job.Job.Owner.Value, job.Job.IsBuddy(), job.Phase));
        var output = Assert.Single(One<TaskRow>(row => row.Task.Job == job.Job).Attempts[^1].End!.Artifacts);
        Assert.Equal(("safe.txt", Stores.Hash("safe\n"u8.ToArray())), (output.Name, output.Sha256));
    }

    private void AssertPool()
    {
        var pool = Assert.Single(One<PoolRow>(row => row.Region.Value == region).Pools);
        var machine = Assert.Single(pool.Machines, rented => rented.IsPaid);
        Assert.Equal(new MachineOffer("rented", "small", "b", Market.OnDemand), machine.Offer);
        Assert.Equal((MachinePhase.Joined, 800_000L), (machine.Phase, machine.UsdMicrosPerHour));
        Assert.Empty(One<NodeRow>(row => row.Node.Name == machine.Name).Grants);
        Assert.Equal((1L, 1L), (pool.Launches, pool.FailedLaunches));
        Assert.InRange(pool.IdleUsdMicros, 1, pool.SpentUsdMicros);

        var avoided = Assert.Single(pool.Avoided);
        Assert.Equal(("a", ProviderOutcome.NoCapacity), (avoided.Offer.Zone, avoided.Outcome));
    }

    private void AssertServices()
    {
        var service = One<ServiceRow>(row => row.Definition.Service.Name == $"web-{region}");
        var (rules, revision) = (service.Definition.Rules, Assert.Single(service.Definition.Revisions));
        Assert.Equal((1, 3, 5), (rules.Min, rules.Max, rules.Target));
        Assert.Equal((1, "admin"), (revision.Number, revision.CreatedBy));
        var replica = Assert.Single(service.Replicas);
        Assert.Equal((revision.Id, true), (replica.Revision, replica.IsSteady));
        Assert.Equal(JobPhase.Active, One<JobRow>(row => row.Job == replica.Job).Phase);

        var remote = One<ServiceRow>(row => row.Definition.Service.Name == $"web-{buddy}");
        Assert.Equal(buddy, Assert.Single(remote.Definition.Regions).Value);
        Assert.Empty(remote.Replicas);
    }

    /// <summary>A second costs 1,000 millionths of a dollar on an H100, and 10 on a CPU.</summary>
    private void AssertLedger()
    {
        var ledger = One<UsageRow>(row => row.Region.Value == region);
        var gpu = Assert.Single(
            ledger.Open,
            line => line.Key.Queue != "shared" && line.Key.Model.StartsWith("H100", StringComparison.Ordinal));
        Assert.Equal(("default", UsageKinds.Work), (gpu.Key.Team, gpu.Key.Kind));
        Assert.NotEqual(0, gpu.UsdMicros);
        Assert.Equal(
            (gpu.Amounts.DeviceSeconds * 1000) + (gpu.Amounts.CoreSeconds * 10), gpu.UsdMicros, tolerance: 0.01);

        var cpu = Assert.Single(ledger.Open, line => line is { Key.Kind: UsageKinds.Work, Amounts.DeviceSeconds: 0 });
        Assert.InRange(cpu.Amounts.CoreSeconds, 60, 3600);
        Assert.Equal(cpu.Amounts.CoreSeconds * 10, cpu.UsdMicros, tolerance: 0.01);
        Assert.Contains(ledger.Open, line => line is { Key.Kind: UsageKinds.Idle, UsdMicros: > 0 });
        Assert.Equal(
            ledger.Open.Where(line => line.Key.Team == "default").Sum(line => line.UsdMicros),
            Assert.Single(ledger.Totals.Spent, spent => spent.Team == "default").UsdMicros,
            tolerance: 0.01);
    }

    private T One<T>(Predicate<T> matches) => Assert.Single(rows.OfType<T>(), matches);
}
