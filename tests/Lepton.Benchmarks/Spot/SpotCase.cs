namespace Lepton.Benchmarks.Spot;

/// <summary>One job on one window of the traces. Times are in steps of 15 s.</summary>
/// <param name="Set">The name under which it is reported.</param>
/// <param name="Zones">For each zone and sample, whether a spot machine can be had.</param>
/// <param name="Overhead">From a launch until the program computes.</param>
internal sealed record SpotCase(string Set, bool[][] Zones, int Work, int Deadline, int Overhead)
{
    public const int StepSeconds = 15;
    public const int StepsInHour = 3600 / StepSeconds;

    /// <summary>The traces have one sample in 195 s.</summary>
    public const int StepsInSample = 13;

    /// <summary>The prices of the paper, for a step of one V100.</summary>
    public const double OnDemandUsd = 3.06 / StepsInHour, SpotUsd = 0.97 / StepsInHour;

    public static TimeSpan Time(int steps) => TimeSpan.FromSeconds((long)steps * StepSeconds);

    public static DateTimeOffset At(int step) => DateTimeOffset.UnixEpoch + Time(step);

    public static int Steps(TimeSpan time) => (int)(time.Ticks / (TimeSpan.TicksPerSecond * StepSeconds));

    public bool HasSpot(int zone, int step) =>
        step / StepsInSample is var sample && sample < Zones[zone].Length && Zones[zone][sample];
}
