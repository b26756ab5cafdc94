using Lepton.Client.Wire;

namespace Lepton.Cli.Doctor;

/// <summary>Tells what each region has found when it checked its stores.</summary>
internal static class BucketChecks
{
    private const string Check = "buckets";

    public static IEnumerable<Finding> All(IEnumerable<RegionDetail> regions) =>
        from region in regions
        from store in region.Stores ?? []
        let message = $"{region.Region}: {store.Message.TrimEnd('.')}"
        select store.State switch
        {
            "ok" => Finding.Ok(Check, message),
            "flawed" => Finding.Warn(Check, message, "It is safe to use. Another server would be faster."),
            "away" => Finding.Warn(Check, message, "Start it, or correct its endpoint in the region file."),
            _ => Finding.Fail(Check, message, "Correct the store or its entry in the region file."),
        };
}
