using Lepton.Simulation.Histories;

namespace Lepton.Cli.Replaying;

/// <summary>Turns the rows of one export of sacct, or of a plain CSV, into jobs.</summary>
internal sealed class JobRows
{
    /// <summary>Slurm records a limit of a year for some jobs that have none.</summary>
    private const double NoLimit = 365 * 86_400;

    /// <summary>Besides the advised columns, an export without a header may have these.</summary>
    private const string MoreColumns = "Cluster,JobID,JobIDRaw,User,Account,Partition,QOS,Priority,Submit,Eligible,"
        + "Start,End,ElapsedRaw,Suspended,TimelimitRaw,State,NNodes,ReqTRES,AllocTRES,Constraints,NodeList,JobName";

    private static readonly TableLayout s_layout = new(
        [
            ["cluster"], ["jobid", "id"], ["jobidraw"], ["user"], ["account", "project"], ["partition", "queue"],
            ["submit", "submittime"], ["eligible"], ["start", "starttime"], ["end", "endtime"], ["wait"],
            ["run", "elapsedraw", "elapsed", "runtime", "duration"], ["suspended"], ["limit", "timelimit"],
            ["timelimitraw"], ["state"], ["nodes", "nnodes", "allocnodes"], ["alloctres", "tresalloc"], ["gpus"],
            ["model"], ["cpus", "alloccpus", "ncpus"], ["reqmem"], ["constraints"], ["nodelist"], ["name", "jobname"],
        ],
        HeaderOf,
        ExportCommands.JobsAdvice);

    private readonly TextTable _table;
    private readonly string _cluster;
    private readonly JobValues _values;
    private readonly bool _isSacct;

    /// <exception cref="UsageException">The text lacks a column that a replay needs.</exception>
    public JobRows(HistorySource source, TextReader text, JobValues values)
    {
        (_table, _cluster, _values) = (new(source.Name, text, s_layout), source.Stem, values);
        _isSacct = _table.Has("alloctres");
        var hasEnds = _table.Has("start") && _table.Has("end");
        string?[] lacking =
        [
            _table.Has("submit") ? null : "submit times",
            hasEnds || _table.Has("run") ? null : "run times",
            _isSacct || _table.Has("gpus") ? null : "allocated GPUs",
        ];
        if (lacking.OfType<string>().ToList() is [_, ..] missing)
        {
            throw _table.Wrong($"has no column with {string.Join(", nor with ", missing)}");
        }
    }

    public TextTable Table => _table;

    /// <returns>The job, or the reason why the row is left out.</returns>
    /// <exception cref="FormatException">A value cannot be read.</exception>
    public (PastJob? Job, string? Reason) Read(string[] fields)
    {
        var needed = _isSacct ? _table.Width : Math.Max(_table.IndexOf("submit"), _table.IndexOf("gpus")) + 1;
        if (fields.Length < needed) return (null, LeftOutReasons.NoRecord);
        var row = fields.Length > _table.Width ? Fold(fields) : fields;
        var id = _table.Get(row, _table.Has("jobid") ? "jobid" : "jobidraw");
        if (_isSacct && id.Contains('.')) return (null, LeftOutReasons.Step);
        var (submit, start, end) = (Moment(row, "submit"), Moment(row, "start"), Moment(row, "end"));
        if (submit is null) throw _table.Unreadable(row, "submit");
        var state = _values.Lower(_table.Get(row, "state"));
        if (_isSacct && end is not null && state is ("running" or "pending"))
        {
            throw _table.Wrong("was made with sacct -T, which changes the times of jobs");
        }

        if ((_table.Has("start") && start is null) || (_isSacct && _table.Get(row, "alloctres") == ""))
        {
            return (null, end is null ? LeftOutReasons.StillWaits : LeftOutReasons.NeverStarted);
        }

        if ((Seconds(row, "run") ?? end - start - (Seconds(row, "suspended") ?? 0)) is not { } run)
        {
            return (null, LeftOutReasons.NoRunTime);
        }

        if (run is < 0 or > 10 * NoLimit) throw _table.Unreadable(row, "end");
        if (RequestOf(row) is not { } request) return (null, LeftOutReasons.Shares);
        start ??= submit + Seconds(row, "wait");
        if (id != "" && !_values.IsNew(request.Cluster, id, start ?? submit.Value)) return (null, LeftOutReasons.Twice);
        var arrival = Math.Min(Math.Max(submit.Value, Moment(row, "eligible") ?? double.MinValue), start ?? 1e10);
        var (user, name) = (_values.Lower(_table.Get(row, "user")), _table.Get(row, "name"));
        var limit = Seconds(row, "limit") ?? _table.Parse(row, "timelimitraw", SlurmFields.Count) * 60.0;
        var job = new PastJob(request, arrival, start - arrival, run)
        {
            Number = id.TakeWhile(char.IsAsciiDigit).Take(18).Aggregate(0L, (sum, digit) => (sum * 10) + digit - '0'),
            Limit = limit is > 0 and < NoLimit ? limit : null,
            Completed = state is "" or "completed" or "cd",
            User = user,
            Account = _values.Lower(_table.Get(row, "account")),
            Kind = _values.KindOf(user, name == "" ? $"{request.Gpus}" : name),
            Hosts = _values.HostsOf(_table.Get(row, "nodelist")) ?? throw _table.Unreadable(row, "nodelist"),
        };
        return (job, null);
    }

    private static string? HeaderOf(string[] fields)
    {
        var header = Array.Find([MoreColumns, ExportCommands.JobColumns], Fits);
        return header is not null && fields.Length > header.Split(',').Length && fields[^1] == ""
            ? $"{header},"
            : header;

        bool Fits(string columns) => columns.Split(',') is var names && fields.Length >= names.Length
            && SlurmFields.Moment(fields[Array.IndexOf(names, "Submit")], () => TimeZoneInfo.Utc) > 1e8
            && SlurmFields.Count(fields[Array.IndexOf(names, "NNodes")]) is not null
            && fields[Array.IndexOf(names, "AllocTRES")] is var tres && (tres == "" || tres.Contains('='));
    }

    private double? Moment(string[] row, string column) => _table.Parse(row, column, _values.Moment);

    private double? Seconds(string[] row, string column) => _table.Parse(row, column, SlurmFields.Seconds);

    /// <returns>Null if the job had only a share of a GPU.</returns>
    private PastRequest? RequestOf(string[] row)
    {
        var tres = _table.Parse(row, "alloctres", _values.Resources) ?? new Tres
        {
            Gpus = _table.Parse(row, "gpus", SlurmFields.Count) ?? 0,
            Model = _table.Get(row, "model").ToUpperInvariant(),
        };
        if (tres is { HasShares: true, Gpus: 0 }) return null;
        if (tres.Gpus > SlurmFields.Most) throw _table.Unreadable(row, "gpus");
        var nodes = tres.Nodes > 0 ? tres.Nodes : Math.Max(1, _table.Parse(row, "nodes", SlurmFields.Count) ?? 1);
        var cpus = tres.Cpus > 0 ? tres.Cpus : _table.Parse(row, "cpus", SlurmFields.Count) ?? 0;

        // Older versions write the memory for each node or for each CPU.
        var asked = _table.Get(row, "reqmem");
        var times = asked.EndsWith('n') ? nodes : asked.EndsWith('c') ? cpus : 1;
        var memory = tres.MemoryBytes > 0
            ? tres.MemoryBytes
            : (long)Math.Min(1e18, (double)times * (SlurmFields.Bytes(asked.TrimEnd('n', 'c')) ?? 0));
        var cluster = _values.Lower(_table.Get(row, "cluster") is [_, ..] named ? named : _cluster);
        var partition = _values.Lower(_table.Get(row, "partition").Split(',')[0]);
        return _values.Shared(new(cluster, partition, tres.Model, tres.Gpus, nodes, cpus * 1000L, memory));
    }

    /// <summary>Joins the fields that a separator in the name or in the constraints has split.</summary>
    private string[] Fold(string[] fields)
    {
        var (extra, name, constraints) =
            (fields.Length - _table.Width, _table.IndexOf("name"), _table.IndexOf("constraints"));
        var ways =
            from inConstraints in Enumerable.Range(0, constraints < 0 ? 1 : Math.Min(extra, 64) + 1).Reverse()
            where _table.Separator != "," && (name >= 0 || inConstraints == extra)
            let row = Joined(inConstraints)
            where _table.Get(row, "alloctres") is var tres && (tres == "" || tres.Contains('='))
            where inConstraints == 0 || row[constraints].Split(_table.Separator).All(IsFeature)
            orderby _values.KnowsHosts(_table.Get(row, "nodelist")) descending
            select row;
        return ways.FirstOrDefault() ?? throw new FormatException("it has more fields than the header");

        static bool IsFeature(string text) => text != "" && !text.Contains('=');

        string[] Joined(int inConstraints)
        {
            var (row, at) = (new string[_table.Width], 0);
            for (var i = 0; i < row.Length; i++)
            {
                var count = 1 + (i == constraints ? inConstraints : i == name ? extra - inConstraints : 0);
                (row[i], at) = (string.Join(_table.Separator, fields, at, count), at + count);
            }

            return row;
        }
    }
}
