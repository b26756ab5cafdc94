using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Scheduling;
using Lepton.Simulation.Replaying;

namespace Lepton.Benchmarks.Completion;

/// <summary>Gives the jobs of a trace data sets. Their sizes and popularity are assumed.</summary>
/// <remarks>The workloads of a suite are consecutive days, and the caches are kept from one to the next.</remarks>
internal sealed class TraceInputs(double gigabit)
{
    private const double NodeBytesPerSecond = 2e9;
    private const long NodeCacheBytes = 15_000_000_000_000;
    private const int ReplacedAfterDays = 5;

    private int _day = -1;

    public double Gigabit => gigabit;

    public ReplayedData Data { get; } = new(gigabit * 125e6, NodeBytesPerSecond, NodeCacheBytes);

    public void NextDay() => _day++;

    /// <summary>Each application has four data sets, whose popularity follows Zipf's law.</summary>
    public RecordedJob AddTo(RecordedJob job, int number, ImmutableArray<RegionId> fleet)
    {
        var application = job.Spec.Name.Split('-')[0];
        var rank = SeedStream.For(1, $"{_day}/{number}").NextDouble() switch
        {
            < 0.48 => 0,
            < 0.72 => 1,
            < 0.88 => 2,
            _ => 3,
        };
        var uri = $"s3://sets/{application}-{rank}-{(_day + rank + application.Length) / ReplacedAfterDays}";
        var home = fleet[(int)(SeedStream.For(1, uri).NextDouble() * fleet.Length)];
        var bytes = (long)(application switch
        {
            "imagenet" => 4e12,
            "yolov3" => 1e12,
            "bert" or "deepspeech2" => 250e9,
            _ => 25e9,
        });
        const double PerByte = FleetSetup.EgressUsdMicrosPerGb / 1e9;
        var template = job.Spec.Groups[0].Template with
        {
            Inputs = [PinnedInput.Of("set", new(uri, bytes, "1"), home)],
            Routes =
            [
                .. fleet.Order().Select(to => to == home
                    ? new DataRoute(to, 0, RouteBar.None)
                    : new(to, (long)(bytes * PerByte), RouteBar.None) { UsdMicrosPerByte = PerByte }),
            ],
        };
        return job with { Spec = job.Spec with { Groups = [job.Spec.Groups[0] with { Template = template }] } };
    }
}
