using System.Collections.Immutable;
using Lepton.Model;
using Lepton.Specs;
using static System.FormattableString;

namespace Lepton.Server;

/// <summary>Tells the submitter what was pinned, and what it costs to read it in other regions.</summary>
internal static class InputNotes
{
    /// <param name="routing">Null leaves the prices out.</param>
    public static ImmutableArray<string> Of(JobSpec spec, DataRouting? routing) =>
        [.. spec.Groups.SelectMany(group => Of(spec.Tenant, group, routing)).Distinct().Take(SpecLimits.Notes)];

    private static IEnumerable<string> Of(TenantId team, TaskGroup group, DataRouting? routing)
    {
        foreach (var input in group.Template.Inputs)
        {
            var writer = input.Outputs is { } outputs ? $", written by {outputs.Task}" : "";
            var amount = Amount(input.Count, input.SizeBytes);
            yield return $"input {input.Name} is {amount} {Place(input.Region)}{writer}.";
        }

        foreach (var there in group.Inputs.Where(input => input.Version is not null).GroupBy(input => input.Region))
        {
            var amount = Amount(there.Count(), there.Sum(input => input.SizeBytes));
            yield return $"{group.Name} is split over {amount} {Place(there.Key)}.";
        }

        if (routing is null) yield break;
        var priced = group.Template.Routes.Where(route => route is { Bar: RouteBar.None, UsdMicros: > 0 })
            .Select(route => routing.Less(route, team, group.Template, copy => copy.IsWhole))
            .Select(route => route.UsdMicros > 0
                ? $"{route.Price()} to {route.Region}"
                : $"nothing to {route.Region}, which has a copy")
            .ToList();
        if (priced.Count > 0)
        {
            yield return $"bringing the data of {group.Name} once costs {string.Join(", ", priced)}.";
        }
    }

    private static string Place(RegionId? region) => region is null ? "on the Hugging Face Hub" : $"in {region}";

    private static string Amount(int count, long bytes) => $"{Counted.Of(count, "object")} of {Readable.Size(bytes)}";
}
