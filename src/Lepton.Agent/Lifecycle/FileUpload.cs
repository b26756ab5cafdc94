using System.Collections.Immutable;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Agent.Transfers;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Uploads files that an attempt has left, and notes those that fail.</summary>
/// <param name="noun">What messages call one of the files.</param>
/// <param name="isPublished">Whether the file of a name may be published; null: none may.</param>
internal sealed class FileUpload(
    AttemptFolder folder, RegionCopies copies, string noun, Func<string, bool>? isPublished = null)
{
    /// <summary>Sentences about single files in one message.</summary>
    private const int ToldAtMost = 5;

    /// <summary>Files sent at a time.</summary>
    private const int AtATime = 4;

    /// <summary>Sentences about what could not be kept.</summary>
    public List<string> Lost { get; } = [];

    /// <summary>The entries that the region does not have.</summary>
    public IReadOnlyList<string> Unsent { get; private set; } = [];

    /// <param name="from">One of the task's folders.</param>
    public async Task<ImmutableArray<ArtifactRef>> Send(
        string from, IReadOnlyList<LeftEntry> entries, CancellationToken cancel)
    {
        var names = entries.Select(entry => entry.Name).ToList();
        if (names.Count == 0) return [];
        var files = new TaskFolder(from, folder.OfTask);
        var (sent, failures) = (new ArtifactRef?[names.Count], new string?[names.Count]);
        string? gaveUp = null;
        try
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = AtATime, CancellationToken = cancel };
            await Parallel.ForEachAsync(Enumerable.Range(0, names.Count), options, async (i, c) =>
            {
                try
                {
                    using var held = entries[i].IsFile ? files.Hold(names[i], out _) : null;
                    var content = held is null ? copies.Empty(c) : Put(names[i], FileCalls.PathOf(held), c);
                    sent[i] = entries[i].With(await content);
                }
                catch (Exception failure) when (IsOfThisFile(failure))
                {
                    failures[i] = $"{noun} '{OutputFiles.Shown(names[i])}' could not be kept: {failure.Message}";
                }
            });
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            gaveUp = "the attempt had to end before the region had them";
        }
        catch (StoreUnavailableException away)
        {
            gaveUp = away.Message;
        }

        var kept = sent.OfType<ArtifactRef>().ToImmutableArray();
        Lost.AddRange(failures.OfType<string>().Take(ToldAtMost));
        var more = failures.Count(failure => failure is not null) - ToldAtMost;
        if (more > 0) Lost.Add($"{more} more {noun}s could not be kept");
        Unsent = [.. names.Where((_, i) => sent[i] is null)];
        if (gaveUp is null) return kept;
        var which = kept.Length == 0 ? "the" : $"{names.Count - kept.Length} of {names.Count}";
        Lost.Add($"{which} {noun}s could not be kept: {gaveUp}");
        return kept;
    }

    /// <summary>Puts names that do not fit a record into an artifact, which it names behind the shown ones.</summary>
    public async Task<ImmutableArray<ArtifactRef>> WithList(
        string name, ImmutableArray<ArtifactRef> kept, ImmutableArray<ArtifactRef> shown, CancellationToken cancel)
    {
        var file = Path.Combine(folder.Path, name);
        try
        {
            await File.WriteAllBytesAsync(file, OutputList.Readable(OutputList.Write(kept)), cancel);

            // Under this name, a list stays in the silo's own folder.
            var list = await Put(OutputList.Name, file, cancel);
            var onlyListed = kept.Sum(a => a.SizeBytes) - shown.Sum(a => a.SizeBytes);
            return [.. shown, list with { Name = name, Listed = kept.Length, ListedBytes = onlyListed }];
        }
        catch (Exception failure)
            when (IsOfThisFile(failure) || failure is OperationCanceledException or StoreUnavailableException)
        {
            Lost.Add($"the list of all {kept.Length} {noun}s could not be kept: {failure.Message}");
            Unsent = [.. Unsent.Union(kept.Except(shown).Select(a => a.Name))];
            return shown;
        }
    }

    private Task<ArtifactRef> Put(string name, string path, CancellationToken cancel) => copies.Patiently(
        c => isPublished?.Invoke(name) == true ? copies.PutResult(name, path, c) : copies.Put(name, path, c), cancel);

    /// <summary>Others may be kept all the same.</summary>
    private static bool IsOfThisFile(Exception failure) =>
        failure is InvalidDataException or IOException or UnauthorizedAccessException;
}
