using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>Sends files to the region as they were at one moment, though somebody may be writing to them.</summary>
internal sealed class FileSender(RegionDataClient region)
{
    /// <summary>A file that changes each time it is read is given up.</summary>
    private const int Tries = 3;

    /// <summary>
    /// From this size on the region is asked first whether it has it, and it is packed where that helps.
    /// </summary>
    private const int Large = 64 << 10;

    /// <summary>From this size on it is sent to the silo while it is hashed.</summary>
    private const int Huge = 64 << 20;

    public string Name { get; init; } = "";

    /// <summary>The attempt, if the file is an output that is to be published.</summary>
    public AttemptId? OutputOf { get; init; }

    public TransferMeter.FileMeter? Meter { get; init; }

    /// <exception cref="IOException">The file cannot be read, or is written to all the time.</exception>
    /// <exception cref="InvalidDataException">The region does not take it.</exception>
    public async Task<StoredArtifact> Send(string path, Residency? residency, CancellationToken cancel)
    {
        var within = residency?.Regions ?? default;
        for (var left = Tries; left > 0; left--)
        {
            await using var file = new FileStream(FileCalls.OpenToRead(path), FileAccess.Read, bufferSize: 0);
            var before = FileCalls.StateOf(file.SafeFileHandle);
            await using var content = new FirstBytes(file, file.Length);
            var size = content.Length;

            // The silo reads the list of outputs itself, so that stays in its folder.
            var plan = size < UploadParts.DirectFrom || Name == OutputList.Name
                ? null
                : await new UploadClient(region, within).Begin(new UploadAsk(size, Name, OutputOf?.ToString()), cancel);
            if (plan is not null && (plan.Id is not null || size >= Huge))
            {
                var large = new LargeFileSender(region, within) { Meter = Meter, SendsRanges = plan.TakesRanges };
                var sent = plan.Id is null
                    ? await large.ToSilo(file, size, await Shrinks(content, cancel), cancel)
                    : await large.ToBucket(plan, file, size, cancel);
                if (sent is not null) return sent;
                if (left > 1 || FileCalls.StateOf(file.SafeFileHandle) != before) continue;
                throw new InvalidDataException($"what arrived was not the file, {Tries} times");
            }

            var sha256 = await StreamHash.Sha256(content, cancel);
            var isLarge = content.Length >= Large;
            if (isLarge && await region.HasArtifact(sha256, within, cancel))
                return new StoredArtifact(sha256, content.Length);
            var isPacked = isLarge && left == Tries && await Shrinks(content, cancel);
            content.Position = 0;
            try
            {
                var stored = await region.PutArtifact(sha256, content, within, isPacked, cancel);
                Meter?.Moved(size);
                return stored;
            }
            catch (InvalidDataException) when (isPacked || FileCalls.StateOf(file.SafeFileHandle) != before)
            {
                // Written to between both readings; or the region is of a version that takes nothing packed.
            }
        }

        throw new IOException($"it was written to each time it was read, {Tries} times");
    }

    private static async Task<bool> Shrinks(FirstBytes content, CancellationToken cancel)
    {
        content.Position = 0;
        var sample = new byte[Packing.SampleBytes];
        var count = await content.ReadAtLeastAsync(sample, sample.Length, throwOnEndOfStream: false, cancel);
        return Packing.IsWorthwhile(sample.AsSpan(0, count));
    }
}
