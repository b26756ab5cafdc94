using System.Collections.Immutable;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Resolves the inputs that name outputs of other jobs to their artifacts.</summary>
internal sealed class OutputPinning(
    RegionId self,
    MachineAsker asker,
    JobFinder finder,
    ServedTasks served,
    Func<ArtifactRef, CancellationToken, Task<Stream>>? open)
{
    private const int NamesShown = 5, LookupsAtOnce = 16;

    /// <exception cref="LeptonException">An output does not exist, or the job may not read it.</exception>
    public async Task Pin(Submission job, InputPins pins, CancellationToken cancel)
    {
        foreach (var text in job.Spec.Groups.SelectMany(g => g.Template.Inputs.OrEmpty()).Select(i => i.Uri).Distinct())
        {
            if (OutputUri.Parse(text) is not { } uri) continue;
            var outputs = pins.Named.GetValueOrDefault((text, null))?.Outputs ?? KeptIn(job.ScheduledBy, uri)
                ?? await FindOrKeep(job, uri, cancel);
            if (outputs.Residency is { } within && job.Spec.Residency?.Regions.All(within.Allows) != true)
            {
                throw InputPinning.Refusal(
                    $"{uri} may be in {within}.", "Set placement.residency to these regions, or to some of them.");
            }

            pins.Named[(text, null)] = new("", text)
            {
                Outputs = outputs,
                Count = outputs.Files.Length,
                SizeBytes = outputs.Files.Sum(file => file.SizeBytes),
                Region = outputs.Files[0].Region,
            };
        }
    }

    private static PinnedOutputs? KeptIn(JobSpec? spec, OutputUri uri) => spec?.Groups
        .SelectMany(group => group.Template.Inputs.OrEmpty()).FirstOrDefault(input => input.Uri == $"{uri}")?.Outputs;

    /// <summary>A service or schedule outlives the record of the job, and its spec must remain valid.</summary>
    private async Task<PinnedOutputs> FindOrKeep(Submission job, OutputUri uri, CancellationToken cancel)
    {
        try
        {
            return await Find(job.Spec.Tenant, uri, cancel);
        }
        catch (LeptonException gone) when (job.KeptRevisions is { } revisions
            && gone.Code is ProblemCodes.NotFound or ProblemCodes.RegionUnreachable)
        {
            var all = (await revisions()).Select(spec => KeptIn(spec, uri));
            if (all.LastOrDefault(outputs => outputs is not null) is not { } kept) throw;
            var keeper = job.Spec.Service is null ? "schedule" : "service";
            job.Note($"the job of {uri} cannot be looked up, so the {keeper} keeps the files that it has.");
            return kept;
        }
    }

    private async Task<PinnedOutputs> Find(TenantId team, OutputUri uri, CancellationToken cancel)
    {
        if (open is null) throw InputPinning.Refusal("this server stores no outputs.", "Submit the job to a silo.");
        var (task, job) = await finder.Find(uri.Task, takesGang: true, cancel);
        if (job.Spec.Tenant != team)
        {
            throw InputPinning.Refusal(
                $"{uri} belongs to team {job.Spec.Tenant}, not to {team}.", "Submit with a key of that team.");
        }

        try
        {
            var all = await OutputsOf(task, job, cancel);
            var outputs = PinnedOutputs.Select(task, all, uri.Path, job.Spec.Residency);
            RequireCount(uri, outputs.Files.Length, all);
            if (job.Spec.Residency?.Allows(self) == false) return outputs;

            // Opening a file counts as a use, so no sweep removes it before the job is stored.
            var options = new ParallelOptions { MaxDegreeOfParallelism = LookupsAtOnce, CancellationToken = cancel };
            await Parallel.ForEachAsync(
                outputs.Files, options, async (file, stop) => await (await open(file, stop)).DisposeAsync());
            return outputs;
        }
        catch (FileNotFoundException)
        {
            throw InputPinning.Refusal(
                $"a file of {uri} has expired, or its published object has changed.", $"Run {task.Job} again.");
        }
        catch (StoreUnavailableException away)
        {
            throw LeptonException.Of(
                ProblemCodes.RegionUnreachable,
                $"inputs: {uri} cannot be read now. {away.Message}",
                "Submit again when its region is back.",
                inner: away);
        }
    }

    private async Task<ImmutableArray<ArtifactRef>> OutputsOf(TaskId task, JobDescription job, CancellationToken cancel)
    {
        var row = (await asker.Find<TaskDescription>(Address.Of(task), new DescribeTask(task), cancel))?.Row;
        if (row is null && job.EndedAt is not null)
        {
            // A job still answers from memory for a while after retention has removed its rows.
            throw LeptonException.Of(ProblemCodes.NotFound, $"inputs: task {task} never ran, or has expired.");
        }

        if (row is not { Phase: TaskPhase.Succeeded, Current.End: { } end }
            || !job.Spec.GroupOf(task.Index).Publishes(task.Index, job.Accepted))
        {
            throw InputPinning.Refusal($"task {task} has not succeeded.", $"See `lepton status {task}`.");
        }

        if (OutputList.In(end.Artifacts) is not { } list) return end.Artifacts.OrEmpty();
        served.RequireServedHere(job, task, "outputs", "lepton submit FILE");
        await using var content = await open!(list, cancel);
        return await OutputList.Read(content, cancel);
    }

    private static void RequireCount(OutputUri uri, int count, ImmutableArray<ArtifactRef> all)
    {
        if (count > PinnedOutputs.FilesAtMost)
        {
            throw InputPinning.Refusal(
                $"{uri} has {count} files; the limit is {PinnedOutputs.FilesAtMost}.",
                "Name a smaller folder, or publish the files with outputsTo and name that prefix.");
        }

        if (count > 0) return;
        var some = string.Join(", ", all.Take(NamesShown).Select(output => output.Name));
        throw InputPinning.Refusal(
            $"{uri} names no output.", all.IsEmpty ? "The task has kept none." : $"The task's outputs include {some}.");
    }
}
