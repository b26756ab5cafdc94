using System.Collections.Immutable;
using System.Text.Json;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Tasks;

/// <summary>Adds the final checkpoint folder to the outputs of a task that succeeds and declares none.</summary>
/// <remarks>The files are stored already. The region does this, because only it has the sets of a whole gang.</remarks>
internal sealed class FinalFolder(IRegionGateway gateway, IArtifactStore store, IResultFiles lists, TimeProvider clock)
{
    private const int MembersAtATime = 16;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(10);

    /// <summary>The end with which this message lets such a task succeed; null for any other message.</summary>
    public static AttemptEnd? EndIn(Message message, TaskRow row)
    {
        if (row.Run is not { Template: { CheckpointEvery: not null } task } run
            || row.SavesToVolume || task.IsInteractive() || task.Replica is not null) return null;

        // The Python SDK declares "**" for a function without outputs.
        if (task.Outputs.OrEmpty() is not ([] or ["**"])) return null;
        return message switch
        {
            AttemptEnded { End.Cause: AttemptEndCause.Completed or AttemptEndCause.StoppedEarly } ended
                when ended.Attempt.Number == row.Attempt && run.Gang is not { Members.Length: > 1 } => ended.End,
            SettleMember { Restarts: false, Stops: false } order
                when order.Attempt.Number == row.Attempt && row.AwaitsGang => row.Current!.End,
            _ => null,
        };
    }

    /// <summary>Returns null if the message has to be repeated, because a region does not answer.</summary>
    public async Task<AttemptEnd?> AddTo(AttemptEnd end, TaskRow row)
    {
        // A program that was written for CHECKPOINT_DIR has chosen its outputs.
        if (row.Run!.Template.CheckpointFolder is null && end.Artifacts.OrEmpty().Any(a => a.IsFile)) return end;
        try
        {
            var merged = MergedSets.Of(await SetsOf(row.Run, row.Current! with { End = end }));
            if (merged.SplitFolder is { } split) throw new InvalidDataException(MergedSets.SplitMessage(split));
            var files = merged.Files
                .Select(one => one.File.AsOutput(BuddyFiles.Set(one.From.Reference).Region)).ToList();
            return files.Count == 0 ? end : end with { Artifacts = await Join(end.Artifacts, files, row.Task.Job) };
        }
        catch (StoreUnavailableException) when (clock.GetUtcNow() - end.EndedAt < s_patience)
        {
            return null;
        }
        catch (Exception e) when (e is StoreUnavailableException or IOException or InvalidDataException
            or JsonException or ArgumentException)
        {
            var note = $"its checkpoint folder is only in `lepton checkpoints`, not among its outputs: {e.Message}";
            return end with { Message = end.Message.Length == 0 ? note : $"{end.Message}; {note}" };
        }
    }

    /// <summary>Members that restore only their own files also have only those as outputs.</summary>
    private async Task<List<MemberSet>> SetsOf(RunSpec run, AttemptRecord last)
    {
        var own = await Read(last);
        if (run.Gang is not { Members.Length: > 1 } gang || run.Template.RestoresOwnFiles
            || own is { Index.HasManifest: true }) return own is null ? [] : [own];
        if (run.Task.Index != gang.First + run.Template.ResultRank()) return [];

        var (world, sets) = (run.Template.WorldRanks(), new List<MemberSet?>());
        foreach (var some in gang.Members.Skip(world.First).Take(world.Count).Chunk(MembersAtATime))
        {
            sets.AddRange(await Task.WhenAll(some.Select(index => SetOf(new TaskId(run.Task.Job, index)))));
        }

        return [.. sets.OfType<MemberSet>().Where(set => !set.Index.HasManifest)];

        async Task<MemberSet?> SetOf(TaskId member)
        {
            if (member == run.Task) return own;
            var row = (await Ask<TaskDescription>(Address.Of(member), new DescribeTask(member))).Row;
            return row is { AwaitsGang: true } or { Phase: TaskPhase.Succeeded }
                ? await Read(row.Current)
                : throw new InvalidDataException($"Task {member.Index} of its gang did not succeed.");
        }
    }

    private async Task<MemberSet?> Read(AttemptRecord? attempt)
    {
        if (attempt?.LastCheckpoint is not { } reference) return null;
        await using var content = await store.Fetch(BuddyFiles.Set(reference), CancellationToken.None);
        var index = await JsonSerializer.DeserializeAsync<CheckpointIndex>(content, JsonSerializerOptions.Web);
        return index is { Files: not null }
            ? new(reference, index, FileOrigin.Other)
            : throw new InvalidDataException($"The checkpoint '{reference}' cannot be read.");
    }

    private async Task<ImmutableArray<ArtifactRef>> Join(
        ImmutableArray<ArtifactRef> outputs, List<ArtifactRef> files, JobId job)
    {
        if (OutputList.In(outputs) is { } list)
        {
            await using var content = await store.Fetch(list, CancellationToken.None);
            outputs = await OutputList.Read(content, CancellationToken.None);
        }

        // An empty folder or a link to nothing hides no file.
        var taken = files.SelectMany(file => CheckpointIndex.Above(file.Name)).ToHashSet();
        outputs = outputs.OrEmpty().RemoveAll(output => !output.IsFile && taken.Contains(output.Name));
        var added = OutputList.Beside(files, [.. outputs.Select(output => output.Name)]);
        ImmutableArray<ArtifactRef> all = [.. outputs.OrEmpty(), .. added.OrderBy(f => f.Name, StringComparer.Ordinal)];
        if (all.Length <= OutputList.InRecordAtMost) return all;

        using var text = new MemoryStream(OutputList.Write(all));
        var stored = await lists.Put((await Ask<JobDescription>(Address.Of(job), new DescribeJob(job))).Spec, text);
        var shown = all[..(OutputList.InRecordAtMost - 1)];
        var rest = all.Skip(shown.Length).Sum(file => file.SizeBytes);
        return shown.Add(stored with { Name = OutputList.Name, Listed = all.Length, ListedBytes = rest });
    }

    private async Task<T> Ask<T>(Address to, Message message)
        where T : Reply => await gateway.Ask(to, message, CancellationToken.None) as T
        ?? throw new StoreUnavailableException($"{to} does not answer.", unknown: false);
}
