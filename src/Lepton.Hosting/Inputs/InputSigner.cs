using Lepton.Contracts;
using Lepton.Hosting.ObjectStores;
using Lepton.Model;

namespace Lepton.Hosting.Inputs;

/// <summary>Gives a running attempt short-lived URLs for what it has pinned, and for nothing else.</summary>
internal sealed class InputSigner(
    StoreSet stores, PinnedObjects pinned, InputCopies copies, HubTokens tokens, RegionDirectory directory)
{
    public static readonly TimeSpan UrlLife = TimeSpan.FromMinutes(15);

    private const int AtOnce = 16;

    /// <exception cref="InvalidDataException">The attempt may not read one of them.</exception>
    public async Task<SignedInput[]> Sign(RunningAttempt attempt, StoredObject[] objects, CancellationToken cancel)
    {
        var sources = await Sources(attempt, objects, cancel);
        var (signed, bytes) = (new SignedInput[objects.Length], objects.Sum(each => each.SizeBytes));
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancel };
        var opened = new Dictionary<IObjectStore, IObjectStore>();
        foreach (var store in sources.Select(source => source.Store).Distinct())
        {
            opened[store] = await tokens.Open(store, attempt.Run.Tenant, cancel);
        }

        await Parallel.ForAsync(0, objects.Length, options, async (i, stop) =>
        {
            var (uri, isRemote, store) = sources[i];
            if (opened[store] is HubStore hub)
            {
                signed[i] = await hub.Sign(objects[i], stop);
                return;
            }

            // A worker reads only parts of a Parquet file, so it cannot make the region's copy.
            isRemote &= !(attempt.Run.Template.Map?.Items == MapItems.Parquet && attempt.Run.Template.Inputs.OrEmpty()
                .Any(input => input.IsStreamed && objects[i].Uri.StartsWith(input.Uri, StringComparison.Ordinal)));
            var copy = isRemote ? await copies.Offer(attempt, objects[i], bytes, stop) : CopyOffer.None;
            signed[i] = copy.Read ?? new(await Url(store, uri, objects[i], stop), objects[i].Version, copy.IsClaimed);
        });
        return signed;
    }

    /// <exception cref="InvalidDataException">The attempt may not read the object, or it needs no copy.</exception>
    public async Task<string> Copy(RunningAttempt attempt, CopyStep step, CancellationToken cancel) =>
        (await Sources(attempt, [step.Object], cancel))[0].IsRemote
            ? await copies.Take(attempt, step, cancel)
            : throw new InvalidDataException($"{step.Object.Uri} lies in {directory.Self}, and needs no copy.");

    /// <summary>Without a readable version, the node reads the current object and reports the change.</summary>
    private static async Task<string> Url(
        IObjectStore store, ObjectUri uri, StoredObject asked, CancellationToken cancel) =>
        (asked.IsNoncurrent ? await store.SignVersion(asked, UrlLife, cancel) : null)
        ?? await store.SignRead(uri, UrlLife, cancel);

    /// <remarks>This region's own file decides, whatever the region that pinned the object has listed.</remarks>
    private async Task<(ObjectUri Uri, bool IsRemote, IObjectStore Store)[]> Sources(
        RunningAttempt attempt, StoredObject[] objects, CancellationToken cancel)
    {
        var run = attempt.Run;
        if (await pinned.FirstForeign(run, objects, cancel) is { } foreign)
        {
            throw new InvalidDataException($"{foreign.Uri} is no input of {attempt.Id}.");
        }

        return Array.ConvertAll(objects, each =>
        {
            if (ObjectUri.Parse(each.Uri) is not { } uri || stores.For(run.Tenant, uri) is not var (name, store))
            {
                throw new InvalidDataException(
                    $"{each.Uri} is not within a store that team {run.Tenant} may use in {directory.Self}.");
            }

            return run.Template.Residency is { } residency && !residency.Allows(name.Region)
                ? throw new InvalidDataException($"{uri} lies in {name.Region}, and the job may be in {residency}.")
                : (uri, name.Region != directory.Self, store);
        });
    }
}
