using Lepton.Model;
using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>Reads workloads of Pollux (Qiao et al., OSDI 2021) and Sia (Subramanya et al., SOSP 2023).</summary>
/// <param name="isSia">Chooses whose cluster, restart times and slowdowns apply.</param>
internal sealed class ProfiledTraces(string data, bool isSia, bool hasRegionPerModel = false)
{
    private readonly NodeGroup[] _cluster = isSia
        ? [new("T4", 6, 4, "aws"), new("A100", 2, 8, "dgx-ext"), new("RTX2080Ti", 3, 8, "rtx")]
        : [new("T4", 16, 4, "aws")];

    private readonly ILookup<string, TraceRow> _steps = TraceRow
        .ReadAll(Path.Combine(data, "pollux-steps", "steps.csv"), "application", "batch_size", "steps")
        .ToLookup(row => row["application"]);

    private readonly Dictionary<string, Dictionary<string, StepProfile>> _profiles = [];

    /// <param name="path">A file, or a folder of them.</param>
    public List<Trace> Read(string path)
    {
        if (File.Exists(path)) return [ReadFile(path)];
        if (!Directory.Exists(path)) throw new UsageException($"{path} is missing.");
        var anyCase = new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive };
        string[] patterns = ["*.csv", "*.csv.gz", "*.tsv"];

        // Shorter names come first, so that workload-2 precedes workload-10.
        var traces = patterns.SelectMany(pattern => Directory.GetFiles(path, pattern, anyCase))
            .OrderBy(file => file.Length).ThenBy(file => file, StringComparer.Ordinal).Select(ReadFile).ToList();
        return traces.Count > 0 ? traces : throw new UsageException($"{path} has no .csv file.");
    }

    private Trace ReadFile(string file)
    {
        var jobs = TraceRow.ReadAll(file, "time", "application", "num_replicas", "batch_size").Select(JobOf)
            .OrderBy(job => job.Arrival).ThenBy(job => job.Name, StringComparer.Ordinal).ThenBy(job => job.Width);
        return new Trace(Path.GetFileName(file), _cluster, [.. jobs]);
    }

    private TraceJob JobOf(TraceRow row)
    {
        var application = row["application"].ToLowerInvariant();
        if (!_steps.Contains(application))
        {
            var known = string.Join(", ", _steps.Select(sizes => sizes.Key));
            throw row.Error($"the application '{row["application"]}' has no profile; choose from {known}");
        }

        var (batch, width) = (row.Count("batch_size"), row.Count("num_replicas"));
        var gpus = hasRegionPerModel ? _cluster.Max(group => group.Gpus) : _cluster.Sum(group => group.Gpus);
        if (width > gpus) throw row.Error($"num_replicas is {width}, and no region has more than {gpus} GPUs");
        if (width > batch) throw row.Error($"a batch of {batch} cannot be split among {width} GPUs");
        if (_steps[application].FirstOrDefault(size => size.Count("batch_size") == batch) is not { } length)
        {
            var known = string.Join(", ", _steps[application].Select(size => size["batch_size"]));
            throw row.Error($"the steps of {application} at batch_size {batch} are unknown; choose from {known}");
        }

        var (profiles, (startup, slowdown)) = (ProfilesOf(application), OverheadsOf(application));
        var limit = application == "yolov3" && !isSia ? 8 : double.MaxValue;
        var widest = application == "ncf" ? 1 : (int)(batch / profiles["T4"].SmallestBatch);
        var program = new ProgramModel(length.Count("steps"), Rate) { Startup = TimeSpan.FromSeconds(startup) };
        return new($"{application}-{batch}", row.Number("time"), width, Math.Clamp(widest, width, gpus), program);

        double Rate(Allocation on) => 1 / (slowdown * profiles[on.Model].StepSeconds(batch, on.Nodes, on.Width, limit));
    }

    /// <summary>The seconds of a restart, and the factor on step times, in the papers' simulators.</summary>
    private (int Startup, double Slowdown) OverheadsOf(string application) => (isSia, application) switch
    {
        (true, "bert") => (120, 1.2),
        (true, "cifar10") => (50, 1.8),
        (true, "deepspeech2") => (25, 1.2),
        (true, "imagenet") => (250, 1.2),
        (true, "ncf") => (30, 1.5),
        (true, "yolov3") => (80, 1.2),
        _ => (30, 1),
    };

    private Dictionary<string, StepProfile> ProfilesOf(string application) =>
        _profiles[application] = _profiles.GetValueOrDefault(application) ?? _cluster.ToDictionary(
            group => group.Model,
            group => new StepProfile(Path.Combine(data, "sia", "profiles"), application, group.Profile));
}
