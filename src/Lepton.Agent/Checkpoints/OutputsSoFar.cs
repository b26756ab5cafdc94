using System.Collections.Concurrent;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Checkpoints;

/// <summary>
/// Sends the outputs that an attempt has written so far. They belong to its checkpoint, because a task that resumes
/// from there does not write them again.
/// </summary>
internal sealed class OutputsSoFar(
    Assignment assignment, AttemptFolder folder, RegionCopies copies, SecretFiles secrets)
{
    private const int AtATime = 4;

    private readonly ConcurrentDictionary<string, (FileState State, ArtifactRef Content)> _sent = [];

    public async Task<IReadOnlyList<CheckpointFile>> Send(EarlierResults earlier, CancellationToken cancel)
    {
        var (task, left) = (assignment.Run.Template, LeftList.OfOutputs(folder, assignment.Run.Template));
        var chosen = OutputFiles.Choose(left, task.Outputs.OrEmpty());
        var fresh = left.Entries.Where(one => chosen.IsUndeclared(task, one.Name) && !IsSent(one.Name, one.State));
        var secret = await secrets.Among(folder.Out, [.. fresh], cancel);
        var files = left.Entries.Where(one => !secret.Contains(one.Name)).Select(one => (Entry: one, Top: folder.Out))
            .UnionBy(WorkOutputs.Find(folder, chosen.Lacking).Select(one => (one, folder.Work)), f => f.Item1.Name);

        var kept = new ConcurrentDictionary<LeftEntry, ArtifactRef>();
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
        await Parallel.ForEachAsync(files, options, async (file, c) =>
        {
            var (entry, top) = file;
            var content = entry.IsFile ? await Send(new(top, folder.OfTask), entry.Name, c) : await copies.Empty(c);
            if (content is not null) kept[entry] = entry.With(content);
        });
        var (before, own) = earlier.Beside([.. kept.Keys]);
        var all = own.Select(entry => kept[entry]).Concat(before);
        return [.. all.Select(OutputList.InCheckpoint).OrderBy(file => file.Name, StringComparer.Ordinal)];
    }

    private bool IsSent(string name, FileState state) => _sent.TryGetValue(name, out var sent) && sent.State == state;

    /// <returns>Null if the task has removed the file meanwhile.</returns>
    private async Task<ArtifactRef?> Send(TaskFolder files, string name, CancellationToken cancel)
    {
        try
        {
            using var held = files.Hold(name, out var state);
            if (!IsSent(name, state))
            {
                // A write to a mapped file need not change its time, so a file that is open is read again.
                using var open = FileCalls.OpenToRead(FileCalls.PathOf(held));
                var known = FileCalls.IsBeingWritten(open) ? default : state;
                _sent[name] = (known, await copies.Patiently(c => copies.Put(name, FileCalls.PathOf(held), c), cancel));
            }

            return _sent[name].Content;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        catch (IOException)
        {
            // A file that is rewritten all the time must not keep the checkpoint from being saved.
            return _sent.TryGetValue(name, out var before) ? before.Content : null;
        }
    }
}
