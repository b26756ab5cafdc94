using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Caching;
using Lepton.Agent.Data;
using Lepton.Agent.Metrics;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;
using Lepton.Scheduling.Estimation;
using Lepton.Scheduling.StateMachines.Agents;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Checkpoints;

/// <summary>Brings sets to the region: each file by its content, so that only what changed travels.</summary>
internal sealed class CheckpointSender(
    Assignment assignment,
    AttemptFolder folder,
    CheckpointFolder own,
    RegionId region,
    IRegionData data,
    RegionCopies copies,
    DataCache cache,
    RunMetrics metrics)
{
    private const int AtATime = 4;

    private readonly IRegionData _data = data.For(assignment.Run.Tenant);
    private readonly ConcurrentDictionary<string, (FileState State, ArtifactRef Kept)> _sent = [];
    private OutputsSoFar? _outputs;
    private CheckpointIndex? _index;
    private bool _wasOvertaken;

    /// <summary>The outputs and metrics that came with the restored checkpoint.</summary>
    public EarlierResults Earlier => field ??= EarlierResults.Read(assignment, folder, region);

    private Residency? Residency => assignment.Run.Template.Residency;

    /// <exception cref="InvalidDataException">It changed while it was read, or is not what its manifest
    /// says.</exception>
    /// <exception cref="StoreUnavailableException">The region does not take it now.</exception>
    /// <param name="ended">How the program has ended; null while it runs.</param>
    public async Task<KeptCheckpoint> Send(
        CheckpointSet set, DateTimeOffset savedAt, AttemptEndCause? ended, CancellationToken cancel)
    {
        var files = new CheckpointFile[set.Parts.Count];
        using var held = new HeldFiles(new TaskFolder(folder.Checkpoint, folder.OfTask), set.Parts);
        var links = CheckpointLinks.Of(set, folder.Checkpoint);
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
        await Parallel.ForEachAsync(Enumerable.Range(0, files.Length), options, async (i, c) =>
        {
            var part = set.Parts[i];
            var kept = await Send(part, held.Files[i], c);
            files[i] = new CheckpointFile(part.Name, kept.Sha256, kept.SizeBytes, part.State.WrittenAt)
            {
                IsExecutable = part.State.IsExecutable,
                IsInherited = own.IsInherited(part),
            };
        });

        // A change may be the rest of this set. Twice in a row it is a program that saves faster than its sets travel,
        // and then the files count as they are held.
        var wasOvertaken = _wasOvertaken;
        _wasOvertaken = ended is null && set.Manifest is null && !own.Read().Parts.SequenceEqual(set.Parts);
        if (_wasOvertaken && !wasOvertaken) throw new InvalidDataException("it changed while it was read");
        var hashes = files.Select(file => file.Sha256).ToList();
        files = [.. files, .. await SendLogs(set.Logs, cancel)];
        if (set.Parts.Count == 0) hashes.AddRange(files.Select(file => file.Sha256));
        if (set.Manifest is { } manifest)
        {
            var kept = await SendText(CheckpointSet.ManifestName, manifest, cancel);
            files = [.. files, new CheckpointFile(CheckpointSet.ManifestName, kept.Sha256, kept.SizeBytes)];
            hashes.Add(kept.Sha256);
        }

        var isAlone = assignment.Run.Gang is null;
        var index = new CheckpointIndex(set.Step, files)
        {
            Links = links,
            Removed = isAlone ? null : own.Removed(),

            // A set that is sent again keeps its progress, and so its reference.
            Progress = _index?.Files.SequenceEqual(files) == true ? _index.Progress
                : set.Parts.All(own.IsRestored) ? Earlier.Progress
                : ProgressAt(set.WrittenAt ?? savedAt),
        };
        var content = Encoding.UTF8.GetBytes(string.Concat(hashes.Distinct().Order(StringComparer.Ordinal)));
        var name = await SendIndex(index, hasOutputs: !(isAlone && ended == AttemptEndCause.Completed), cancel);
        return new KeptCheckpoint(name, savedAt, set.Step, files.Length, files.Sum(file => file.SizeBytes))
        {
            Content = Convert.ToHexStringLower(SHA256.HashData(content), 0, 8),
        };
    }

    /// <summary>Leaves the files of the newest set that was sent in the node's cache.</summary>
    public void KeepOnNode()
    {
        var local = new LocalCheckpoint(cache, assignment.Run.Tenant, new(folder.Checkpoint, folder.OfTask));
        foreach (var file in _index?.Files ?? [])
        {
            if (!_sent.TryGetValue(file.Name, out var sent)) continue;
            BackgroundTask.Observe(local.Keep(file.Name, sent.State, sent.Kept.Sha256));
        }
    }

    private async Task<string> SendIndex(CheckpointIndex set, bool hasOutputs, CancellationToken cancel)
    {
        _outputs ??= new(assignment, folder, (name, path, stop) => Patiently(c => copies.Put(name, path, c), stop));
        var outputs = hasOutputs ? await _outputs.Send(Earlier, cancel) : [];
        var values = metrics.Values;
        var whole = outputs.Count + values.Length == 0 && set.Progress is null
            ? set
            : set with { Outputs = outputs, Metrics = values, Task = assignment.Attempt.Task.Index };
        var index = Encoding.UTF8.GetBytes(AgentJson.Write(whole));
        var reference = await Patiently(c => _data.PutCheckpoint(index, Residency, c), cancel);
        _index = set;
        return CheckpointIndex.Reference(region, reference.Sha256);
    }

    private StepProgress? ProgressAt(DateTimeOffset at) =>
        metrics.Steps?.Progress is { } now ? now with { Step = KeptRun.StepAt(at, now) ?? 0 } : null;

    /// <summary>A log may grow during its upload, so a copy is sent.</summary>
    private async Task<List<CheckpointFile>> SendLogs(IReadOnlyList<CheckpointPart> logs, CancellationToken cancel)
    {
        var (files, copy) = (new List<CheckpointFile>(), Path.Combine(folder.Path, "checkpoint-log"));
        foreach (var log in logs)
        {
            try
            {
                if (await Known(log, cancel) is not { } kept)
                {
                    using var held = new TaskFolder(folder.Checkpoint, folder.OfTask).Hold(log.Name, out _);
                    using var open = FileCalls.OpenToRead(FileCalls.PathOf(held));
                    await using (var source = new FileStream(open, FileAccess.Read))
                    await using (var target = File.Create(copy))
                    {
                        await source.CopyToAsync(target, cancel);
                        target.SetLength(Math.Min(target.Length, log.State.SizeBytes));
                    }

                    _sent[log.Name] = (log.State, kept = await Patiently(c => copies.Put(log.Name, copy, c), cancel));
                }

                files.Add(new CheckpointFile(log.Name, kept.Sha256, kept.SizeBytes, log.State.WrittenAt));
            }
            catch (FileNotFoundException)
            {
                // The program has rotated its log.
            }
            finally
            {
                File.Delete(copy);
            }
        }

        return files;
    }

    private async Task<ArtifactRef?> Known(CheckpointPart part, CancellationToken cancel) =>
        _sent.TryGetValue(part.Name, out var before) && before.State == part.State
        && await Patiently(c => _data.Has(before.Kept.Sha256, Residency, c), cancel) ? before.Kept : null;

    private async Task<ArtifactRef> Send(CheckpointPart part, SafeFileHandle held, CancellationToken cancel)
    {
        if (await Known(part, cancel) is { } known) return known;
        var kept = await Patiently(c => copies.Put(part.Name, FileCalls.PathOf(held), c), cancel);
        if (FileCalls.StateOf(held) != part.State) throw Changed(part);
        if (part.Sha256 is { } said && !string.Equals(said, kept.Sha256, StringComparison.OrdinalIgnoreCase))
            throw new InvalidDataException($"'{part.Name}' is not what the manifest says it is");
        _sent[part.Name] = (part.State, kept);
        return kept;
    }

    private static InvalidDataException Changed(CheckpointPart part) => new($"'{part.Name}' changed while it was read");

    /// <summary>What is sent is what was read, though the task may have written another one meanwhile.</summary>
    private async Task<ArtifactRef> SendText(string name, byte[] content, CancellationToken cancel)
    {
        var path = Path.Combine(folder.Path, name);
        await File.WriteAllBytesAsync(path, content, cancel);
        return await Patiently(c => _data.Put(name, path, Residency, c), cancel);
    }

    private Task<T> Patiently<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancel) => Patience.Try(
        AgentSettings.KeepFileWithin,
        call,
        cancel,
        static failure => failure is StoreUnavailableException,
        copies.IsInOutage);

    /// <summary>The files of a set, held so that their content stays though their names may go.</summary>
    private sealed class HeldFiles : IDisposable
    {
        public HeldFiles(TaskFolder folder, IReadOnlyList<CheckpointPart> parts)
        {
            try
            {
                foreach (var part in parts)
                {
                    Files.Add(folder.Hold(part.Name, out var state));
                    if (state != part.State) throw Changed(part);
                }
            }
            catch
            {
                Dispose();
                throw;
            }
        }

        public List<SafeFileHandle> Files { get; } = [];

        public void Dispose() => Files.ForEach(static file => file.Dispose());
    }
}
