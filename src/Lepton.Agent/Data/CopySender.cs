using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>Uploads an object that came from another region to the cache store of this one.</summary>
internal sealed class CopySender(RegionDataClient region, AttemptId attempt, StoredObject stored)
{
    /// <summary>The task does not need the copy, so a failure only lets another node try.</summary>
    public async Task Send(string path, CancellationToken cancel)
    {
        var step = new CopyStep(CopyStepKind.Begin, stored);
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            var begun = step = step with { Upload = await Take(step, cancel) };
            var parts = new PartUpload(file, stored.SizeBytes, (number, md5, stop) =>
                Take(begun with { Kind = CopyStepKind.Part, Part = number, Md5 = md5 }, stop));
            await Take(step with { Kind = CopyStepKind.Complete, Tags = await parts.Send(cancel) }, cancel);
        }
        catch (Exception failure) when (IsOfUpload(failure) || failure is OperationCanceledException)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(5));
            Task givingUp = Take(step with { Kind = CopyStepKind.GiveUp }, limit.Token);
            await givingUp.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
    }

    private static bool IsOfUpload(Exception failure) => failure is StoreUnavailableException or InvalidDataException
        or InvalidOperationException or IOException or WrongPartException;

    private Task<string> Take(CopyStep step, CancellationToken cancel) =>
        region.Post(InputCalls.CopyPath(attempt), step, InputJson.Default.CopyStep, InputJson.Default.String, cancel);
}
