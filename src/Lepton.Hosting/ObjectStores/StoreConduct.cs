using Lepton.Model;

namespace Lepton.Hosting.ObjectStores;

/// <summary>What a store was seen to do. Servers that speak the same protocol differ widely in that.</summary>
internal sealed record StoreConduct
{
    /// <summary>Why the check did not end; null: it did.</summary>
    public string? Silence { get; init; }

    /// <summary>Why the store must not be written to, or refuses its keys; null: it can be used.</summary>
    public string? Failure { get; init; }

    public bool Lists { get; init; } = true;

    public bool KeepsRanges { get; init; } = true;

    public bool KeepsConditions { get; init; } = true;

    public bool ChecksParts { get; init; } = true;

    public bool Copies { get; init; } = true;

    public bool CopiesParts { get; init; } = true;

    public bool IsUsable => Silence is null && Failure is null;

    public bool CanCopy(long size) => Copies && (CopiesParts || size <= S3Store.CopyAtOnce);

    public StoreReport ToReport(string prefix)
    {
        (bool IsGood, string Words)[] points =
        [
            (Lists, "refuses listings, so only single objects can be inputs"),
            (KeepsRanges, "ignores ranges, so a download is one stream and starts over after a break"),
            (KeepsConditions, "ignores If-Match, so nodes compare the ETag of each answer"),
            (ChecksParts, "accepts wrong checksums, so the silo reads each upload back"),
            (Copies, "cannot copy, so published outputs pass the silo"),
            (CopiesParts || !Copies, "cannot copy in parts, so published outputs above 5 GiB pass the silo"),
        ];
        var flaws = string.Join("; ", points.Where(point => !point.IsGood).Select(point => point.Words));
        return Silence is not null ? new(prefix, StoreReport.Away, Silence)
            : Failure is not null ? new(prefix, StoreReport.Unusable, Failure)
            : flaws.Length > 0 ? new(prefix, StoreReport.Flawed, $"The store {prefix} {flaws}.")
            : new(prefix, StoreReport.Ok, $"The store {prefix} has passed its check.");
    }
}
