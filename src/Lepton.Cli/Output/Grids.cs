using System.Globalization;
using Lepton.Client.Wire;

namespace Lepton.Cli.Output;

/// <summary>The tables: which columns a list has, narrow and wide.</summary>
internal static class Grids
{
    private static readonly (string, string)[] s_titles =
        [("ALLOC", "CPU ALLOC"), ("ALLOC", "MEM ALLOC"), ("READY", "NODES READY"), ("GUESTS", "FOR OTHER REGIONS")];

    public static Grid Of(IEnumerable<TaskSummary> tasks, bool wide, DateTimeOffset now)
    {
        var grid = wide
            ? new Grid(
                "ID", "NAME", "STATE", "REGION", "NODE", "REQUESTS", "AGE", "REASON", "ATTEMPT", "RAN", "EXIT",
                "COMPUTING", "WHY")
            : new Grid("ID", "NAME", "STATE", "REGION", "NODE", "REQUESTS", "AGE", "REASON")
            {
                Spare = ["REQUESTS", "REGION"],
            };
        foreach (var t in tasks)
        {
            var (name, age) = (Words.WholeName(t), Words.Span(now - t.SubmittedAt));
            var state = t.StoppedEarly == true ? Words.StoppedEarly : t.State;
            var node = t.State == "Pending" ? null : NodeName(t.Node);
            string?[] cells = [t.Id, name, state, t.Region, node, Words.Asked(t.Demand), age, t.Reason];
            if (wide) cells = [.. cells, $"{t.Attempt}", Ran(t.StartedAt, t.EndedAt, now), $"{t.ExitCode}", DeviceGrid.Computing(t.Devices), t.Evidence ?? t.Message];
            grid.Add(cells);
        }

        return grid.WithUsers(tasks.Select(task => task.User));
    }

    public static Grid Of(IEnumerable<JobGroup> groups)
    {
        var all = groups.ToList();
        var hasCopies = all.Any(g => g.Superseded > 0);
        string[] heads = ["GROUP", "TASKS", "SUCCEEDED", "FAILED", "CANCELLED", .. hasCopies ? ["SUPERSEDED"] : Array.Empty<string>(), "OPEN", "STARTS"];
        var grid = new Grid(heads);
        foreach (var g in all)
        {
            var open = g.Total - g.Succeeded - g.Failed - g.Cancelled - (g.Superseded ?? 0);
            string[] superseded = hasCopies ? [$"{g.Superseded ?? 0}"] : [];
            string[] counts = [$"{g.Total}", $"{g.Succeeded}", $"{g.Failed}", $"{g.Cancelled}", .. superseded];
            grid.Add([g.Name, .. counts, $"{open}", open == 0 ? "-" : g.Ready ? "now" : "after others"]);
        }

        return grid;
    }

    public static Grid Of(IEnumerable<TaskAttempt> attempts, DateTimeOffset now)
    {
        var grid = new Grid("ATTEMPT", "NODE", "LEASED", "RAN", "EXPECTED", "END", "EXIT", "MESSAGE")
        {
            Titles = [("LEASED", "PLACED AT"), ("EXPECTED", "ESTIMATE")],
            Spare = ["ESTIMATE", "PLACED AT"],
        };
        foreach (var a in attempts)
        {
            grid.Add($"{a.Number}", a.Node ?? a.Region, Time(a.LeasedAt), Ran(a.StartedAt, a.EndedAt, now), a.ExpectedRunSeconds is { } s ? Words.Span(TimeSpan.FromSeconds(s)) : null, a.End, a.Signal is { } signal ? $"signal {signal}" : $"{a.ExitCode}", a.Message);
        }

        return grid;
    }

    public static Grid Of(IEnumerable<NodeDetail> nodes, bool wide, DateTimeOffset now)
    {
        var all = nodes.ToList();
        var hasReasons = all.Exists(n => n.Cluster?.Reason is not null);
        List<string> heads = ["ID", "STATE", "CPUS", "ALLOC", "MEMORY", "ALLOC", "DEVICES", "TASKS", "SEEN"];
        var hasSpot = all.Exists(n => n.Spot == true);
        if (hasSpot) heads.Add("SPOT");
        var hasEnds = all.Exists(n => n.DrainsAt > now);
        if (hasEnds) heads.Add("LEFT");
        if (wide) heads.AddRange("AGENT", "LABELS", "TAINTS", "TEAMS");
        if (hasReasons) heads.Add("REASON");
        var grid = new Grid([.. heads]) { Titles = s_titles, Spare = hasEnds ? ["SEEN"] : [] };
        foreach (var n in all)
        {
            var seen = n.State == NodeDetail.NoAgent ? null : $"{Words.Span(now - n.LastBeat)} ago";
            string?[] cells =
            [
                n.Id, n.State, Words.Cpus(n.Total), Words.Share(n.Allocated.MilliCpu, n.Total.MilliCpu), Words.Memory(n.Total),
                Words.Share(n.Allocated.MemoryBytes, n.Total.MemoryBytes), Words.Devices(n), $"{n.Attempts}", seen,
            ];
            var labels = string.Join(' ', n.Labels.Select(l => $"{l.Key}={l.Value}"));
            if (hasSpot) cells = [.. cells, n.Spot == true ? "yes" : "no"];
            if (hasEnds) cells = [.. cells, n.DrainsAt > now ? Words.Span(n.DrainsAt.Value - now) : null];
            if (wide) cells = [.. cells, n.AgentVersion, labels, string.Join(' ', n.Taints), TeamWords.Of(n)];
            grid.Add(hasReasons ? [.. cells, n.Cluster?.Reason] : cells);
        }

        return grid;
    }

    public static Grid Of(IEnumerable<RegionDetail> regions, bool wide)
    {
        var grid = wide
            ? new Grid(
                "REGION", "STATE", "NODES", "READY", "CPUS", "ALLOC", "MEMORY", "ALLOC", "DEVICES", "PENDING",
                "RUNNING", "GUESTS", "SEEN", "LARGEST NODE", "MESSAGE")
            {
                Titles = s_titles,
            }
            : new Grid(
                "REGION", "STATE", "NODES", "READY", "CPUS", "ALLOC", "MEMORY", "ALLOC", "DEVICES", "PENDING",
                "RUNNING", "GUESTS", "SEEN")
            {
                Titles = s_titles,
                Spare = ["FOR OTHER REGIONS", "NODES READY", "SEEN", "MEM ALLOC", "CPU ALLOC"],
            };
        foreach (var r in regions)
        {
            var state = r is { IsDegraded: true, State: not RegionDetail.StoreFailing } ? "Degraded"
                : r is { State: RegionDetail.NoNodes, IsEvacuated: true } ? "Evacuated"
                : r is { State: RegionDetail.Ready, DiskFull: not null } ? "DiskFull"
                : r is { State: RegionDetail.Ready, QuarantinedUntil: not null } ? "Quarantined"
                : r.State;
            string?[] cells =
            [
                r.Here ? $"{r.Region} *" : r.Region, state, $"{r.Nodes}", $"{r.ReadyNodes}", Words.Cpus(r.Total),
                Words.Share(r.Allocated?.MilliCpu, r.Total?.MilliCpu), Words.Memory(r.Total), Words.Share(r.Allocated?.MemoryBytes, r.Total?.MemoryBytes),
                Words.Pools(r.Devices), $"{r.Pending}", $"{r.Running}", $"{r.Guests}", Heard(r),
            ];
            grid.Add(wide ? [.. cells, $"{Words.Cpus(r.LargestNode)} cpu {Words.Memory(r.LargestNode)}", r.Message] : cells);
        }

        return grid;
    }

    /// <summary>The devices of one region by what they look like.</summary>
    public static Grid Of(IEnumerable<DevicePoolDetail> pools)
    {
        var grid = new Grid("DEVICES", "KIND", "MEMORY", "TOTAL", "FREE", "UNHEALTHY", "FREE IN PARTS", "FREE ON A NODE", "FREE ISLAND", "DRIVER", "ENFORCED", "EMULATED")
        {
            Spare = ["KIND", "DRIVER", "FREE ISLAND", "FREE IN PARTS", "ENFORCED"],
        };
        foreach (var p in pools)
        {
            grid.Add(
                p.MigProfile is { } profile ? $"{p.Model} {profile}" : p.Model, p.Kind, Words.Bytes(p.MemoryBytes), $"{p.Total}", $"{p.Free}", $"{p.Unhealthy}",
                string.Create(CultureInfo.InvariantCulture, $"{p.FreeDevices:0.###}"), $"{p.MostFreeOnNode}", $"{p.LargestFreeIsland}", p.Driver,
                string.Join(' ', p.Isolation), p.Emulated ? "emulated" : "no");
        }

        return grid;
    }

    public static Grid Of(IEnumerable<ApiKeyDetail> keys, bool wide, DateTimeOffset now)
    {
        var grid = wide
            ? new Grid("NAME", "ROLE", "TEAM", "STATE", "EXPIRES", "LAST USED", "ID", "QUEUES", "KIND", "CREATED", "BY", "REVOKED BY")
            : new Grid("NAME", "ROLE", "TEAM", "STATE", "EXPIRES", "LAST USED", "ID") { Spare = ["ID"] };
        foreach (var k in keys)
        {
            string?[] cells =
            [
                k.Name, k.Service is { } only ? $"calls {only}" : k.Role, k.Team, k.State,
                $"{k.ExpiresAt.UtcDateTime:yyyy-MM-dd}",
                k.LastUsedAt is { } used ? $"{Words.Span(now - used)} ago" : "never", k.Id,
            ];
            grid.Add(wide ? [.. cells, string.Join(' ', k.Queues ?? []), k.Kind, Time(k.CreatedAt), k.CreatedBy, k.RevokedBy] : cells);
        }

        return grid;
    }

    public static Grid Of(IEnumerable<AuditEntry> calls, bool wide)
    {
        var grid = wide
            ? new Grid("AT", "WHO", "CALL", "TARGET", "OUTCOME", "TIMES", "FROM", "TEAM", "ROLE", "REGION", "STATUS", "CODE")
            : new Grid("AT", "WHO", "CALL", "TARGET", "OUTCOME", "FROM") { Spare = ["FROM"] };
        foreach (var c in calls)
        {
            var outcome = c.Times > 1 && !wide ? $"{c.Outcome} x{c.Times}" : c.Outcome;
            string?[] cells = wide
                ? [Time(c.At), c.Who, c.Call, c.Target, outcome, $"{c.Times}", c.From, c.Team, c.Role, c.Region, $"{c.Status}", c.Code]
                : [Time(c.At), c.Who, c.Call, c.Target, outcome, c.From];
            grid.Add(cells);
            foreach (var change in c.Changes ?? [])
            {
                var values = (change.From ?? change.To) is null ? "" : $": {change.From ?? "-"} -> {change.To ?? "-"}";
                grid.Add([.. grid.Columns.Select(column => column == "TARGET" ? $"  {change.Field}{values}" : " ")]);
            }
        }

        return grid;
    }

    private static string Heard(RegionDetail region) => region.AgeSeconds switch
    {
        null => "never",
        0 => "now",
        { } age => $"{Words.Span(TimeSpan.FromSeconds(age))} ago",
    };

    private static string? Ran(DateTimeOffset? from, DateTimeOffset? to, DateTimeOffset now) => from is { } start ? Words.Span((to ?? now) - start) : null;

    public static string Time(DateTimeOffset at) => at.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    /// <summary>The region has its own column.</summary>
    private static string? NodeName(string? node) => node?[(node.IndexOf('/', StringComparison.Ordinal) + 1)..];
}
