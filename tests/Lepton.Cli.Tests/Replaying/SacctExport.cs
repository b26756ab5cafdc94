namespace Lepton.Cli.Tests.Replaying;

/// <summary>An export with the kinds of lines that sacct writes. Each method changes its form.</summary>
internal sealed record SacctExport(string[] Columns, string[][] Rows)
{
    public const long Origin = 1_799_000_000;

    public static readonly string[] Sinfo =
    [
        "n1|gpu*|8|64000|gpu:a100:2(S:0-1)|ib|mixed", "n1|short|8|64000|gpu:a100:2(S:0-1)|ib|mixed",
        "n2|gpu*|8|64000|gpu:v100:2,shard:8|(null)|idle", "c1|cpu|8|64000|(null)|(null)|idle",
    ];

    private const string One = "cpu=1,gres/gpu=1,mem=1000M,node=1";
    private const string Typed = "cpu=1,gres/gpu:a100=1,gres/gpu=1,gres/gpumem=0,mem=1000M,node=1";

    private static readonly string[] s_times = ["Submit", "Eligible", "Start", "End"];

    /// <summary>Nine runs with GPUs, of 13.5 GPU hours together.</summary>
    public static readonly SacctExport Usual = new(
        [
            "Cluster", "JobID", "JobIDRaw", "User", "Account", "Partition", "QOS", "Priority", "Submit", "Eligible",
            "Start", "End", "ElapsedRaw", "Suspended", "TimelimitRaw", "State", "NNodes", "ReqTRES", "AllocTRES",
            "Constraints", "NodeList", "JobName",
        ],
        [
            Row("1", 0, 0, 3600, Typed, "n1", "typed").With("Partition", "short").With("TimelimitRaw", "1440"),
            Row("2", 0, 0, 3600, "cpu=8,gres/gpu=2,mem=62.50G,node=1", "n2", "a|b, c").With("State", "FAILED"),
            Row("3", 60, 3600, 7200, "cpu=2,gres/gpu:a100=1,gres/gpu=3,mem=2000M,node=2", "n[1-2]", "uneven")
                .With("NNodes", "2").With("TimelimitRaw", "525600"),
            Row("4_0", 120, 7200, 9000, One, "n2", "array").With("Eligible", $"{Origin + 7000}"),
            Row("4_1", 120, 7200, 10_800, Typed, "n1", "array").With("Constraints", "a100|v100"),
            Row("5+0", 9000, 9000, 12_600, One, "n2", "het"),
            Row("5+1", 9000, 9000, 12_600, "cpu=2,mem=2000M,node=1", "n1", "het"),
            Row("6", 13_000, 13_000, 16_600, Typed, "n1", "again").With("State", "REQUEUED"),
            Row("6", 16_600, 16_700, 23_900, Typed, "n1", "again")
                .With("ElapsedRaw", "3600").With("Suspended", "01:00:00"),
            Row("7", 24_000, 24_000, 34_800, One, "n2", "runs").With("End", "Unknown").With("State", "RUNNING"),
            Row("8", 24_000, 0, 24_100, "", "None assigned", "gave up").With("Start", "None")
                .With("State", "CANCELLED by 0").With("ElapsedRaw", "0").With("TimelimitRaw", "Partition_Limit"),
            Row("9_[0-99%5]", 24_000, 0, 0, "", "None assigned", "waits").With("Start", "Unknown")
                .With("End", "Unknown").With("State", "PENDING").With("Partition", "gpu,short"),
            Row("10", 500, 500, 900, "cpu=4,mem=1G,node=1", "c1", "cpu").With("Partition", "cpu"),
            Row("11", 500, 500, 900, "cpu=1,gres/shard=2,mem=1G,node=1", "n2", "shard"),
        ]);

    public IEnumerable<string> Lines(string separator = "|") =>
        Rows.Prepend(Columns).Select(row => string.Join(separator, row));

    public SacctExport Only(params string[] names) => new(
        names, [.. Rows.Select(row => names.Select(name => row[Array.IndexOf(Columns, name)]).ToArray())]);

    public SacctExport Without(params string[] names) => Only([.. Columns.Except(names)]);

    public SacctExport Change(string column, Func<string, string> change, string? name = null)
    {
        var at = Array.IndexOf(Columns, column);
        return new(
            [.. Columns[..at], name ?? column, .. Columns[(at + 1)..]],
            [.. Rows.Select(row => (string[])[.. row[..at], change(row[at]), .. row[(at + 1)..]])]);
    }

    public SacctExport WithTimes(Func<DateTimeOffset, string> text) => s_times.Aggregate(
        this,
        (export, column) => export.Change(
            column, value => long.TryParse(value, out var at) ? text(DateTimeOffset.FromUnixTimeSeconds(at)) : value));

    private static string[] Row(string id, int submit, int start, int end, string tres, string nodes, string name) =>
    [
        "lab", id, id, id is "1" or "2" ? "ada" : "grace", id is "1" or "2" ? "ada-group" : "physics", "gpu", "normal",
        "4294901759", $"{Origin + submit}", $"{Origin + submit}", $"{Origin + start}", $"{Origin + end}",
        $"{end - start}", "00:00:00", "UNLIMITED", "COMPLETED", "1", One, tres, "", nodes, name,
    ];
}

file static class SacctRows
{
    private static readonly Dictionary<string, int> s_columns = new()
    {
        ["Partition"] = 5, ["Eligible"] = 9, ["Start"] = 10, ["End"] = 11, ["ElapsedRaw"] = 12, ["Suspended"] = 13,
        ["TimelimitRaw"] = 14, ["State"] = 15, ["NNodes"] = 16, ["Constraints"] = 19,
    };

    public static string[] With(this string[] row, string column, string value)
    {
        row[s_columns[column]] = value;
        return row;
    }
}
