using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Reads the progress and the results of maps.</summary>
internal sealed class MapTopic(
    RegionId self,
    MachineAsker asker,
    JobFinder finder,
    ServedTasks served,
    Func<ArtifactRef, CancellationToken, Task<Stream>>? openContent)
{
    public static MapProgress ProgressOf(MapCounts counts) => new()
    {
        Total = counts.Total,
        Succeeded = counts.Succeeded,
        Failed = counts.Failed,
        Running = counts.Leased,
        FirstError = counts.FirstError,
        SkippedRows = counts.SkippedRows > 0 ? counts.SkippedRows : null,
    };

    public async Task<MapPage> ReadMapAsync(string id, MapQuery query, CancellationToken cancel)
    {
        if (query.From < 0) throw LeptonException.Of(ProblemCodes.BadParameter, "from is negative.", "Begin at 0.");
        var (job, step) = await Find(id, query.Step, cancel);
        var ask = new ReadMap(step.Name, query.Ordered, query.From) { Waits = query.Wait, WantsLines = false };
        var page = await asker.Ask<MapRanges>(Address.Of(job.Job), ask, cancel);
        return new MapPage
        {
            Step = step.Name,
            Progress = ProgressOf(page.Counts).ShownIn(self, job.Spec.Residency),
            Ranges =
            [
                .. page.Ranges.Select(r => new MapRange { First = r.First, Count = r.Count, Failed = r.Failed.Length }),
            ],
            Next = query.From + page.Ranges.Sum(range => query.Ordered ? range.Count : 1),
            Ended = page.IsOver,
        };
    }

    public async Task<Stream> OpenMapRangeAsync(string id, int first, string? name, CancellationToken cancel)
    {
        if (openContent is null) throw new NotSupportedException("This server has no artifact reader.");
        var (job, step) = await Find(id, name, cancel);
        served.RequireServedHere(job, new(job.Job, step.First), "results", $"lepton map results {job.Job}");
        var ask = new ReadMap(step.Name, IsOrdered: true, first) { Limit = 1, WantsLines = true };
        if ((await asker.Ask<MapRanges>(Address.Of(job.Job), ask, cancel)).Ranges is not [var range])
        {
            var none = $"No finished range of {step.Name} begins at item {first}.";
            throw LeptonException.Of(ProblemCodes.NotFound, none, "Take the first item of a range that the map lists.");
        }

        try
        {
            var file = await MapCalls.Open(range, openContent, cancel);
            if (range.Skip is null) return file;
            var part = new MemoryStream();
            await using (file) await MapCalls.CopyLines(range, file, part, cancel);
            part.Position = 0;
            return part;
        }
        catch (FileNotFoundException e)
        {
            throw LeptonException.Of(ProblemCodes.NotFound, e.Message, inner: e);
        }
        catch (StoreUnavailableException e)
        {
            throw MachineAsker.Unreachable(range.File.Region, e.Message);
        }
    }

    private async Task<(JobDescription Job, TaskGroup Step)> Find(string id, string? name, CancellationToken cancel)
    {
        var job = await finder.Describe((await finder.Resolve(id, cancel)).Job, cancel);
        var maps = job.Spec.Groups.Where(step => step.Template.Map is not null).ToList();
        var hint = maps.Count == 0 ? null : $"Name one of: {string.Join(", ", maps.Select(step => step.Name))}.";
        return maps.Where(step => name is null || step.Name == name).ToList() switch
        {
            [var step] => (job, step),
            [] => throw LeptonException.Of(
                ProblemCodes.NotFound, $"Job {job.Job} has no map{(name is null ? "" : $" '{name}'")}.", hint),
            _ => throw LeptonException.Of(ProblemCodes.AmbiguousId, $"Job {job.Job} has several maps.", hint),
        };
    }
}
