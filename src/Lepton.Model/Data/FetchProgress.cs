using Orleans;

namespace Lepton.Model;

/// <summary>How much of an attempt's inputs its node has.</summary>
[GenerateSerializer, Immutable, Alias("FetchProgress")]
internal sealed record FetchProgress([property: Id(0)] long Bytes, [property: Id(1)] long TotalBytes)
{
    public override string ToString()
    {
        var (unit, name) = TotalBytes >= 1L << 30 ? (1L << 30, "GiB") : (1L << 20, "MiB");
        return FormattableString.Invariant($"{(double)Bytes / unit:0.0} of {(double)TotalBytes / unit:0.0} {name}");
    }
}

/// <summary>Node to its region: this attempt fetches its inputs. For the picture only.</summary>
/// <param name="Progress">Null: it has ceased to.</param>
[GenerateSerializer, Immutable, Alias("TaskFetches")]
internal sealed record TaskFetches(
    [property: Id(0)] AttemptId Attempt, [property: Id(1)] FetchProgress? Progress) : Message;
