using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>What was found for each URI of a spec.</summary>
internal sealed class InputPins
{
    public Dictionary<(string Uri, string? Include), PinnedInput> Named { get; } = [];

    public Dictionary<string, ImmutableArray<InputRef>> Splits { get; } = new(StringComparer.Ordinal);

    /// <summary>The pins of a stored job.</summary>
    /// <param name="read">The same spec before it was pinned, in which a split still names its prefixes.</param>
    public static InputPins Of(JobSpec job, JobSpec read)
    {
        var pins = new InputPins();

        // Steps may filter the same prefix in different ways.
        var objects = job.Groups.SelectMany(group => group.Inputs.OrEmpty()).Where(input => input.Version is not null)
            .DistinctBy(input => input.Uri).OrderBy(input => input.Uri, StringComparer.Ordinal).ToArray();
        var uris = Array.ConvertAll(objects, input => input.Uri);
        foreach (var (group, unpinned) in job.Groups.Zip(read.Groups))
        {
            foreach (var input in group.Template.Inputs.OrEmpty()) pins.Named[(input.Uri, input.Include)] = input;
            foreach (var (uri, _, _) in InputPinning.WantedBy(unpinned).Where(input => input.IsSplit))
            {
                var at = Array.BinarySearch(uris, uri, StringComparer.Ordinal);
                pins.Splits[uri] = at >= 0
                    ? [objects[at]]
                    : [.. objects.Skip(~at).TakeWhile(input => input.Uri.StartsWith(uri, StringComparison.Ordinal))];
            }
        }

        return pins;
    }

    public bool Has(WantedInput input) =>
        input.IsSplit ? Splits.ContainsKey(input.Uri) : Named.ContainsKey((input.Uri, input.Include));

    /// <param name="lister">The region that has answered, and keeps the manifest.</param>
    public void Add(WantedInput input, FoundInput found, RegionId lister)
    {
        // The Hub is equally far from all regions.
        RegionId? region = ObjectUri.Parse(input.Uri)?.Kind == StoreKind.Hub ? null : new RegionId(found.Region);
        if (input.IsSplit)
        {
            Splits[input.Uri] =
                [.. found.Objects.Select(o => new InputRef(o.Uri, region, o.SizeBytes) { Version = o.Version })];
        }
        else if (found.Manifest is not { } list)
        {
            Named[(input.Uri, null)] = PinnedInput.Of("", found.Objects[0], region);
        }
        else
        {
            Named[(input.Uri, input.Include)] = new("", input.Uri)
            {
                Include = input.Include,
                Manifest = new ArtifactRef(InputManifest.Name, lister, list.Sha256, list.SizeBytes),
                Count = found.Count,
                Sketch = found.Sketch,
                SizeBytes = found.SizeBytes,
                Region = region,
            };
        }
    }
}
