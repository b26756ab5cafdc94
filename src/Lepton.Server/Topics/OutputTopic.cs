using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Opens the outputs of tasks.</summary>
internal sealed class OutputTopic(
    RegionDirectory directory,
    MachineAsker asker,
    OutputIndex outputIndex,
    JobFinder finder,
    TaskReader reader,
    ServedTasks served,
    Func<ArtifactRef, CancellationToken, Task<Stream>>? openContent)
{
    private const int NamesShown = 5;

    public async Task<OutputContent> OpenOutputAsync(string id, string name, long offset, CancellationToken cancel)
    {
        if (openContent is null)
        {
            throw new NotSupportedException("This server has no artifact reader, so it serves no outputs.");
        }

        var (taskId, job) = await finder.Find(id, cancel);
        served.RequireServedHere(job, taskId, "outputs", $"lepton download {taskId}");
        var row = (await asker.Find<TaskDescription>(Address.Of(taskId), new DescribeTask(taskId), cancel))?.Row;
        var region = row?.Current?.Region ?? directory.Self;
        ArtifactRef? output = null;
        try
        {
            var isPublished = job.Spec.GroupOf(taskId.Index).Publishes(taskId.Index, job.Accepted);
            var published = isPublished ? row?.Current?.End?.Artifacts ?? [] : [];
            output = await outputIndex.Find(published, name, openContent, cancel)
                ?? await FindWorkingFile(isPublished ? row?.Without(job.Deletions) : null, name, cancel)
                ?? throw DeletionMap.Explain(
                    job, DeletedPart.WorkingFiles, region, $"{taskId} has no output '{name}'. Its working files were")
                ?? NoOutput(await reader.Read(taskId, job, cancel), name);
            region = output.Region;
            var content = await openContent(output, cancel);
            content.Position = offset;
            return new OutputContent(output.Sha256, output.SizeBytes, content);
        }
        catch (FileNotFoundException e)
            when (output is { Held: null, SizeBytes: >= UploadParts.DirectFrom }
                && row?.Publication is { Failure: null } published)
        {
            throw LeptonException.Of(
                ProblemCodes.NotFound,
                $"The output '{name}' of {taskId} was published as {published.Prefix}{name}, "
                + "which has been overwritten or deleted since.",
                "Lepton keeps no other copy. Put ${job} in outputsTo, so that each job has its own prefix.",
                inner: e);
        }
        catch (FileNotFoundException e)
        {
            throw DeletionMap.Explain(job, DeletedPart.Files, region, $"The output '{name}' of {taskId} was")
                ?? LeptonException.Of(ProblemCodes.NotFound, e.Message, inner: e);
        }
        catch (StoreUnavailableException e) when (output?.Held is { } place)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"The working file '{name}' of {taskId} is on node {place.Node}. {e.Message}",
                "Ask again later; the node keeps the file.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
        catch (StoreUnavailableException e)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"The output '{name}' of {taskId} is in region {region}, which is unavailable: {e.Message}",
                "Ask again when the region is back; nothing of it is lost.",
                retryAfter: TimeSpan.FromSeconds(2),
                inner: e);
        }
    }

    private async Task<ArtifactRef?> FindWorkingFile(TaskRow? row, string name, CancellationToken cancel)
    {
        var own = WorkingFileList.OwnName(name);
        if (row is null) return null;
        ArtifactRef? working = null;
        var files = await new HeldPlaces(asker).Of(row.Task, WorkingFileList.Of(row), cancel);
        foreach (var file in files)
        {
            var one = file.Listed > 0 ? await outputIndex.Find([file], own, openContent!, cancel) : file;
            if (one?.Name != own) continue;

            // An output keeps its name, even against a newer working file.
            one = WorkingFileList.InList(one, file);
            if (!one.IsUndeclared) working ??= one;
            if (one.IsUndeclared == (own == name)) return one;
        }

        return working ?? files.FirstOrDefault(list => list.Name == own && list.Held is null);
    }

    private static LeptonException NoOutput(TaskDetail task, string name)
    {
        var some = string.Join(", ", task.Artifacts.Take(NamesShown).Select(a => a.Name));
        return LeptonException.Of(
            ProblemCodes.NotFound,
            $"Task {task.Id} has no output '{name}'.",
            !task.Artifacts.IsEmpty ? $"It has {some}{(task.Artifacts.Length > NamesShown ? ", ..." : ".")}"
            : TaskStates.IsOver(task.State) ? "It has none: `outputs` in its spec names what is kept."
            : $"It is {task.State}; outputs are there when it is over.");
    }
}
