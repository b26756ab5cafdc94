using System.Globalization;

namespace Lepton.Cli.Drills;

/// <summary>The leases of a drill's regions, in seconds.</summary>
internal sealed record DrillTimes(int NodeLease, int DelegationLease, int LeaseMargin)
{
    /// <summary>A shorter node lease would not hasten the takeover, which waits for nine beats.</summary>
    public static DrillTimes Short { get; } = new(9, 20, 2);

    public string Yaml => string.Create(
        CultureInfo.InvariantCulture,
        $"times: {{nodeLease: {NodeLease}s, delegationLease: {DelegationLease}s, leaseMargin: {LeaseMargin}s}}");
}
