using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Server;

/// <summary>Fills in the outputs of tasks that have too many for their record, from the list that was kept.</summary>
/// <param name="open">Opens an artifact, wherever it lies; null: the records stand as they are.</param>
internal sealed class FullOutputs(Func<ArtifactRef, CancellationToken, Task<Stream>>? open)
{
    /// <summary>After so many names, a page leaves further lists unread. One task alone has no limit.</summary>
    public const int InOneAnswer = 200_000;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_perName = TimeSpan.FromMicroseconds(100);

    /// <summary>The answer is about one task.</summary>
    public bool IsUnlimited { get; init; }

    private int _left = InOneAnswer;

    /// <summary>All outputs; those of the record, which name the list, when that cannot be had now.</summary>
    public async Task<ImmutableArray<ArtifactRef>> Of(ImmutableArray<ArtifactRef> outputs, CancellationToken cancel)
    {
        if (open is null || OutputList.In(outputs) is not { } list) return outputs;
        if (list.Listed > _left && !IsUnlimited) return outputs;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(s_patience + (list.Listed * s_perName));
        try
        {
            await using var content = await open(list, limit.Token);
            var all = await OutputList.Read(content, limit.Token);
            _left -= all.Length;
            return all;
        }
        catch (Exception failure) when (!cancel.IsCancellationRequested && IsPassing(failure))
        {
            return outputs;
        }
    }

    /// <summary>Adds the files of each list among these, which may be of several attempts.</summary>
    public async ValueTask<ImmutableArray<ArtifactRef>> WorkingFiles(
        ImmutableArray<ArtifactRef> files, CancellationToken cancel)
    {
        if (!files.OrEmpty().Any(file => file.Listed > 0)) return files;
        var all = new List<ArtifactRef>();
        foreach (var file in files)
        {
            try
            {
                all.AddRange((await Of([file], cancel)).Select(one => WorkingFileList.InList(one, file)));
            }
            catch (Exception) when (file.Held is { IsLost: true } && !cancel.IsCancellationRequested)
            {
                // The list was lost with its files, and stands for them.
                all.Add(file);
            }
        }

        return [.. all];
    }

    /// <summary>The row with all outputs and working files of each attempt.</summary>
    public async Task<TaskRow?> Of(TaskRow? row, CancellationToken cancel)
    {
        for (var i = 0; i < row?.Attempts.OrEmpty().Length; i++)
        {
            if (row.Attempts[i] is not { End: { } end } attempt) continue;
            end = end with { Artifacts = await Of(end.Artifacts, cancel) };
            if (end.WorkingFiles is { } files) end = end with { WorkingFiles = await WorkingFiles(files, cancel) };
            row = row with { Attempts = row.Attempts.SetItem(i, attempt with { End = end }) };
        }

        return row is { EarlierWorkingFiles: { IsDefaultOrEmpty: false } earlier }
            ? row with { EarlierWorkingFiles = await WorkingFiles(earlier, cancel) }
            : row;
    }

    private static bool IsPassing(Exception failure) => failure is OperationCanceledException or IOException
        or InvalidDataException or StoreUnavailableException or KeyNotFoundException;
}
