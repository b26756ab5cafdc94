using System.Text.Json;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Lists and opens the checkpoints that a task has saved, also while it runs.</summary>
internal sealed class CheckpointTopic(
    MachineAsker asker,
    JobFinder finder,
    ServedTasks served,
    Func<ArtifactRef, CancellationToken, Task<Stream>>? openContent)
{
    public async Task<TaskCheckpoints> ListAsync(string id, CancellationToken cancel)
    {
        var (task, row, sets) = await SetsOf(id, cancel);
        var items = new List<SavedCheckpoint>();
        List<string> unread = row is null ? [] : [.. CheckpointReads.UnreadSets(row)];
        List<string> left = [.. row?.SetsNotResumed() ?? []];
        var older = unread.Union(left).ToHashSet();
        foreach (var set in sets.Where((one, age) => age < KeptCheckpoint.SetsKept || older.Contains(one.Reference)))
        {
            try
            {
                items.Add(await Read(set, cancel) with { Resumable = left.Contains(set.Reference) ? false : null });
            }
            catch (LeptonException e) when (e.Code == ProblemCodes.NotFound)
            {
                // Retention has removed this set, so it is none to offer.
            }
        }

        return new TaskCheckpoints { Task = task.ToString(), Items = [.. items] };
    }

    public async Task<OutputContent> OpenAsync(
        string id, string checkpoint, string name, long offset, CancellationToken cancel)
    {
        var (task, _, sets) = await SetsOf(id, cancel);
        var set = sets.Find(one => IndexOf(one).Sha256 == checkpoint) ?? throw LeptonException.Of(
            ProblemCodes.NotFound,
            $"Task {task} has no checkpoint '{checkpoint}'. Newer ones may have replaced it.",
            $"`lepton checkpoints {task}` lists those that are kept.");
        var file = (await Read(set, cancel)).Files.FirstOrDefault(one => one.Name == name)
            ?? throw LeptonException.Of(ProblemCodes.NotFound, $"That checkpoint of {task} has no file '{name}'.");
        var content = await Open(new ArtifactRef(name, IndexOf(set).Region, file.Sha256, file.SizeBytes), cancel);
        content.Position = offset;
        return new OutputContent(file.Sha256, file.SizeBytes, content);
    }

    private async Task<(TaskId, TaskRow?, List<TaskCheckpoint>)> SetsOf(string id, CancellationToken cancel)
    {
        var (task, job) = await finder.Find(id, cancel);
        served.RequireServedHere(job, task, "checkpoints", $"lepton checkpoints {task}");
        var row = (await asker.Find<TaskDescription>(Address.Of(task), new DescribeTask(task), cancel))?.Row;
        var sets = row?.CheckpointsNewestFirst().Union(row.SetsNotResumed()).Select(set => CheckpointMap.Of(set, row));
        if (sets?.FirstOrDefault() is { } last && DeletionMap.Explain(
            job, DeletedPart.Files, IndexOf(last).Region, $"The checkpoints of {task} were") is { } deleted)
        {
            throw deleted;
        }

        return (task, row, [.. sets ?? []]);
    }

    private async Task<SavedCheckpoint> Read(TaskCheckpoint set, CancellationToken cancel)
    {
        var place = IndexOf(set);
        await using var content = await Open(place, cancel);

        // The parser would trust the length of the stream, which is unknown in another region.
        using var text = new MemoryStream();
        await content.CopyToAsync(text, cancel);
        using var index = JsonDocument.Parse(text.ToArray());
        var step = index.RootElement.TryGetProperty("step", out var said) ? said.GetInt64() : 0;
        var files = index.RootElement.GetProperty("files").EnumerateArray().Select(f => FileOf(f, place.Region));
        return new SavedCheckpoint
        {
            Id = place.Sha256,
            Attempt = set.Attempt,
            SavedAt = set.SavedAt,
            Step = step == 0 ? null : step,
            OnlyLogs = files.All(file => file.SizeBytes == 0 || SideFiles.Names.IsMatch(file.Name)) ? true : null,
            Files = [.. files],
        };
    }

    private static TaskArtifact FileOf(JsonElement file, RegionId region) => new()
    {
        Name = file.GetProperty("name").GetString()!,
        Region = region.Value,
        Sha256 = file.GetProperty("sha256").GetString()!,
        SizeBytes = file.GetProperty("sizeBytes").GetInt64(),
        Executable = file.TryGetProperty("isExecutable", out var flag) && flag.GetBoolean() ? true : null,
    };

    private static ArtifactRef IndexOf(TaskCheckpoint set)
    {
        var slash = set.Reference.LastIndexOf('/');
        var region = new RegionId(set.Reference[..Math.Max(0, slash)]);
        return new ArtifactRef("checkpoint", region, set.Reference[(slash + 1)..], ArtifactReader.UnknownSize);
    }

    private async Task<Stream> Open(ArtifactRef artifact, CancellationToken cancel)
    {
        if (openContent is null) throw new NotSupportedException("This server has no artifact reader.");
        try
        {
            return await openContent(artifact, cancel);
        }
        catch (FileNotFoundException e)
        {
            throw LeptonException.Of(ProblemCodes.NotFound, e.Message, inner: e);
        }
        catch (StoreUnavailableException e)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"The checkpoint is in region {artifact.Region}, which is unavailable: {e.Message}",
                "Ask again when the region is back.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
    }
}
