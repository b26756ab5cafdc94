using Orleans;

namespace Lepton.Model;

/// <summary>Resources times the seconds for which they were held. Negative amounts correct earlier ones.</summary>
[GenerateSerializer, Immutable, Alias("UsageAmounts")]
internal sealed record UsageAmounts
{
    public static readonly UsageAmounts None = new();

    [Id(0)] public double CoreSeconds { get; init; }

    [Id(1)] public double MemoryByteSeconds { get; init; }

    [Id(2)] public double DeviceSeconds { get; init; }

    /// <summary>The device seconds of the attempts that were measured, and below it their parts.</summary>
    [Id(3)] public double MeasuredSeconds { get; init; }

    [Id(4)] public double BusySeconds { get; init; }

    [Id(5)] public double IdleSeconds { get; init; }

    /// <summary>The attempts that began.</summary>
    [Id(6)] public double Attempts { get; init; }

    /// <summary>Money that was known when it was spent, and needs no price.</summary>
    [Id(20)] public double UsdMicros { get; init; }

    [Id(600)] public CallAmounts? Calls { get; init; }

    public UsageAmounts Plus(UsageAmounts other, double times = 1) => new()
    {
        CoreSeconds = CoreSeconds + (other.CoreSeconds * times),
        MemoryByteSeconds = MemoryByteSeconds + (other.MemoryByteSeconds * times),
        DeviceSeconds = DeviceSeconds + (other.DeviceSeconds * times),
        MeasuredSeconds = MeasuredSeconds + (other.MeasuredSeconds * times),
        BusySeconds = BusySeconds + (other.BusySeconds * times),
        IdleSeconds = IdleSeconds + (other.IdleSeconds * times),
        Attempts = Attempts + (other.Attempts * times),
        UsdMicros = UsdMicros + (other.UsdMicros * times),
        Calls = CallAmounts.Sum(Calls, other.Calls, times),
    };
}
