using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Asks all regions what would be lost if one of them left the fleet.</summary>
internal sealed class RemovalCheck(RegionDirectory directory, MachineAsker asker)
{
    /// <exception cref="LeptonException">Something would be lost, or a region does not say.</exception>
    public async Task Require(RegionId leaving, CancellationToken cancel)
    {
        var question = new AskRegion { Leaving = leaving };
        var regions = directory.RegionIds().OrderBy(region => region != leaving).ToList();
        var views = await Task.WhenAll(regions.Select(r => asker.Try<RegionView>(Address.Of(r), question, cancel)));
        var sentences = regions.Zip(views, (region, view) => Sentence(region, leaving, view)).ToList();
        foreach (var holding in (await asker.Holdings()).Where(holding => holding.Holder == leaving))
        {
            var remedy = holding.Home == leaving ? $"`lepton region evacuate {leaving}` moves them"
                : holding.Buddy is { } buddy ? $"stop its silo, and {buddy} takes them over"
                : "no other region has them until it finds a buddy";
            sentences.Add($"It holds the buddy jobs of {holding.Home}: {remedy}.");
        }

        if (sentences.All(sentence => sentence is null)) return;
        throw LeptonException.Of(
            ProblemCodes.Conflict,
            $"{leaving} was not removed. {string.Join(' ', sentences.OfType<string>())}",
            (views.Contains(null)
                ? "Ask again when all regions answer. "
                : "Let active jobs finish, and download the files that you need. ")
            + $"To discard what is only there: lepton region remove {leaving} --force");
    }

    private static string? Sentence(RegionId region, RegionId leaving, RegionView? view)
    {
        if (view?.Losses is not { } losses)
        {
            return region == leaving
                ? "It does not answer, so its jobs cannot be listed."
                : $"{region} does not answer, so it is not known which of its files are there.";
        }

        if (losses.Count == 0) return null;
        var more = losses.Count > losses.Names.Length ? $" and {losses.Count - losses.Names.Length:N0} more" : "";
        var names = string.Join(", ", losses.Names) + more;
        return region == leaving
            ? $"It owns {Counted.Of(losses.Count, "job")}: {names}."
            : $"It holds {Counted.Of(losses.Count, "file")} of jobs of {region}: {names}.";
    }
}
