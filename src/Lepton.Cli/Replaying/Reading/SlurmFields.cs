using System.Globalization;
using System.Text.RegularExpressions;
using Lepton.Specs;

namespace Lepton.Cli.Replaying;

/// <summary>What a list of trackable resources (TRES) holds. An amount that it lacks is 0.</summary>
/// <param name="Model">Empty unless all its GPUs have one named model.</param>
/// <param name="HasShares">It has shards or MPS shares of a GPU.</param>
internal readonly record struct Tres(int Gpus, string Model, int Nodes, int Cpus, long MemoryBytes, bool HasShares);

/// <summary>Reads the values in exports. Each method returns null for a text in another form.</summary>
internal static partial class SlurmFields
{
    /// <summary>The most nodes of a cluster, and the most GPUs of a job.</summary>
    public const int Most = 100_000;

    private const double LongestSeconds = 10 * 365 * 86_400.0;

    private static readonly HashSet<string> s_missing = new(
        ["", "-", "Unknown", "None", "None assigned", "(null)", "null", "N/A", "NA", "NaN", "UNLIMITED",
            "Partition_Limit", "INVALID"],
        StringComparer.OrdinalIgnoreCase);

    private static readonly string[] s_times =
    [
        .. from day in new[] { "yyyy-M-d'T'", "yyyy-M-d ", "yyyy/M/d " }
           from time in new[] { "H:mm:ss.FFFFFFFK", "H:mmK" }
           select day + time,
    ];

    public static bool IsMissing(string text) => s_missing.Contains(text);

    public static int? Count(string text) =>
        Number(text.TrimEnd('+')) is >= 0 and <= Most * 1000.0 and var n && n == Math.Floor(n) ? (int)n : null;

    /// <summary>Reads seconds from any origin, or a date with its time of day, as seconds since 1970.</summary>
    /// <param name="zone">Is asked for the zone of a time that names none.</param>
    public static double? Moment(string text, Func<TimeZoneInfo> zone)
    {
        if (Number(text) is { } seconds) return Math.Abs(seconds) < 1e10 ? seconds : null;
        var (culture, style) = (CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal);
        if (!DateTime.TryParseExact(text.ToUpperInvariant(), s_times, culture, style, out var time)) return null;
        var offset = time.Kind == DateTimeKind.Utc ? TimeSpan.Zero : zone().GetUtcOffset(time);
        return time.Year is > 1900 and < 2200 ? (time - DateTime.UnixEpoch - offset).TotalSeconds : null;
    }

    /// <summary>Reads a number of seconds, or Slurm's <c>1-02:03:04</c>.</summary>
    public static double? Seconds(string text) =>
        (Number(text) ?? SlurmValues.Time(text)?.TotalSeconds) is >= 0 and <= LongestSeconds and var s ? s : null;

    /// <summary>Reads a size that may have a fraction, as in <c>62.50G</c>.</summary>
    public static long? Bytes(string text)
    {
        var unit = text.TrimEnd('+').AsSpan().TrimStart("0123456789.").ToString();
        var size = Number(text.TrimEnd('+')[..^unit.Length]) * (double?)SlurmValues.Bytes($"1{unit}");
        return size < 1e18 ? (long)size.Value : null;
    }

    /// <summary>Reads <c>cpu=8,mem=62.50G,gres/gpu=2,gres/gpu:a100=2</c>.</summary>
    public static Tres? Resources(string text)
    {
        var (tres, models) = (new Tres { Model = "" }, new List<(string Name, int Count)>());
        foreach (var part in text.ToLowerInvariant().Split(','))
        {
            // The database numbers its resources, and the numbers of GPUs differ from site to site.
            if (part.Trim().Split('=') is not [[_, ..] name, var value] || char.IsAsciiDigit(name[0])) return null;
            var isGpu = name == "gres/gpu" || name.StartsWith("gres/gpu:", StringComparison.Ordinal);
            if (name == "mem") tres = tres with { MemoryBytes = Bytes(value) ?? 0 };
            if (name.Split(':')[0] is "gres/shard" or "gres/mps") tres = tres with { HasShares = true };
            if (!isGpu && name is not ("cpu" or "node")) continue;
            if (Count(value) is not { } count || (count > Most && name != "cpu")) return null;
            if (name == "cpu") tres = tres with { Cpus = count };
            else if (name == "node") tres = tres with { Nodes = count };
            else if (name == "gres/gpu") tres = tres with { Gpus = count };
            else models.Add((name["gres/gpu:".Length..].ToUpperInvariant(), count));
        }

        var gpus = Math.Max(tres.Gpus, (int)Math.Min(Most, models.Sum(model => (long)model.Count)));
        return tres with { Gpus = gpus, Model = models is [var only] && only.Count == gpus ? only.Name : "" };
    }

    /// <summary>Reads a node's <c>gpu:a100:4(S:0-1),shard:8</c>. Several models make one name.</summary>
    public static (string? Model, int Count)? NodeGpus(string text)
    {
        var kinds = Sockets().Replace(text.ToLowerInvariant(), "").Split(',')
            .Where(part => part.StartsWith("gpu:", StringComparison.Ordinal))
            .Select(part => SlurmValues.Gpus(part["gpu:".Length..].TrimStart(':'))).ToList();
        if (kinds.Contains(null)) return null;
        var models = kinds.Select(kind => kind!.Value.Model).OfType<string>().Distinct().Order(StringComparer.Ordinal);
        return (models.Any() ? string.Join('+', models) : null, kinds.Sum(kind => kind!.Value.Count));
    }

    /// <summary>Expands <c>n[01-03,7],r[1-2]g[1-4]</c>, in lower case.</summary>
    public static string[]? Hosts(string text)
    {
        var all = new List<string>();
        foreach (var item in HostItem().Matches(text.ToLowerInvariant()).Select(match => match.Value.Trim()))
        {
            List<string> names = [""];
            foreach (var (index, part) in item.Split('[', ']').Index())
            {
                var endings = index % 2 == 0 ? [part] : Numbers(part);
                if (endings is null || all.Count + ((long)names.Count * endings.Count) > Most) return null;
                names = [.. names.SelectMany(name => endings.Select(ending => name + ending))];
            }

            all.AddRange(names);
        }

        return [.. all.Distinct()];
    }

    private static List<string>? Numbers(string ranges)
    {
        var numbers = new List<string>();
        foreach (var ends in ranges.Split(',').Select(range => range.Split('-')))
        {
            if (Count(ends[0]) is not { } first || Count(ends[^1]) is not { } last) return null;
            if (last < first || numbers.Count + last - first > Most) return null;
            for (var number = first; number <= last; number++) numbers.Add($"{number}".PadLeft(ends[0].Length, '0'));
        }

        return numbers;
    }

    private static double? Number(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var n) && double.IsFinite(n)
            ? n
            : null;

    [GeneratedRegex(@"\([^)]*\)")]
    private static partial Regex Sockets();

    [GeneratedRegex(@"(?:\[[^\]]*\]|[^,\[])+")]
    private static partial Regex HostItem();
}
