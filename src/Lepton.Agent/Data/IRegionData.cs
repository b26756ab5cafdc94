using Lepton.Model;

namespace Lepton.Agent.Data;

/// <summary>
/// Bytes of tasks, to and from the store of the agent's own region. A call that fails because the region does not answer throws
/// <see cref="Lepton.Contracts.StoreUnavailableException"/> or <see cref="IOException"/> and may be repeated.
/// </summary>
internal interface IRegionData
{
    /// <summary>The same, for a job of this team: it has what is stored so.</summary>
    IRegionData For(TenantId team) => this;

    /// <summary>The same, for one file of a checkpoint. It may be read from the bucket of another region.</summary>
    IRegionData For(TransferMeter.FileMeter meter) => this;

    /// <summary>Stores a file under its SHA-256, for a job of this residency; null: it may be anywhere.</summary>
    Task<ArtifactRef> Put(string name, string path, Residency? residency, CancellationToken cancel);

    /// <summary>Stores an output that is to be published. A large one goes straight to the task's store.</summary>
    Task<ArtifactRef> PutOutput(
        AttemptId attempt, string name, string path, Residency? residency, CancellationToken cancel) =>
        Put(name, path, residency, cancel);

    /// <summary>Stores the index of a checkpoint, after all files that it lists.</summary>
    Task<ArtifactRef> PutCheckpoint(byte[] index, Residency? residency, CancellationToken cancel);

    /// <summary>Has the region this content, for a job of this residency? Then it counts as used now.</summary>
    Task<bool> Has(string sha256, Residency? residency, CancellationToken cancel);

    /// <summary>Writes an artifact to a file, checked against its SHA-256; the region fetches it from where it lies when it has it not.</summary>
    /// <exception cref="FileNotFoundException">No region has it.</exception>
    Task Fetch(string sha256, RegionId from, string path, CancellationToken cancel);

    /// <summary>
    /// Appends to the log of an attempt; what the region already has is skipped. Returns the length it has now. What is
    /// missing before the offset never comes where <paramref name="afterGap"/> says so; otherwise nothing is written
    /// behind a gap.
    /// </summary>
    Task<long> AppendLog(
        AttemptId attempt, long offset, ReadOnlyMemory<byte> bytes, bool afterGap, CancellationToken cancel);

    /// <summary>Bytes that the region keeps of one log at most; null where it does not say.</summary>
    Task<long?> LogKeepsAtMost(AttemptId attempt, CancellationToken cancel);

    /// <summary>Length of the log that the region has; 0 when it has none.</summary>
    Task<long> LogLength(AttemptId attempt, CancellationToken cancel);

    /// <summary>Secrets of an attempt, by variable. They are kept nowhere on this machine.</summary>
    Task<SortedDictionary<string, string>> Secrets(AttemptId attempt, CancellationToken cancel) =>
        Task.FromResult(new SortedDictionary<string, string>(StringComparer.Ordinal));

    /// <summary>
    /// Signs up to <see cref="SignedInput.BatchAtMost"/> pinned objects of the attempt, and answers in their order.
    /// </summary>
    /// <exception cref="InvalidDataException">The region refuses for good. The message names the object.</exception>
    Task<IReadOnlyList<SignedInput>> SignInputs(
        AttemptId attempt, IReadOnlyList<StoredObject> objects, CancellationToken cancel) =>
        throw new InvalidDataException("This region signs no inputs.");

    /// <summary>
    /// Uploads a fetched object as the region's copy, after <see cref="SignedInput.MakesCopy"/>. A failure only gives
    /// the claim back, and is not thrown.
    /// </summary>
    Task CopyInput(AttemptId attempt, StoredObject stored, string path, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Commits results of a map's worker, and leases items for it.</summary>
    /// <exception cref="InvalidOperationException">The attempt's leases do not count any more.</exception>
    Task<ItemLeases> ExchangeItems(AttemptId attempt, ItemExchange exchange, CancellationToken cancel) =>
        throw new InvalidDataException("This region runs no maps.");

    /// <summary>Writes all results of an earlier map of the attempt's job to a file, and returns its path.</summary>
    Task<string> FetchMapResults(AttemptId attempt, string mapName, string path, CancellationToken cancel) =>
        throw new InvalidDataException("This region runs no maps.");

    /// <summary>Reports the checkpoint folder of a gang member, and returns the changes of the others.</summary>
    Task<FolderChanges> ReportFolder(AttemptId attempt, Contracts.FolderReport report, CancellationToken cancel) =>
        throw new InvalidDataException("This region takes no reports of folders.");

    /// <summary>Asks about the working files that this node holds.</summary>
    Task<Contracts.HeldAnswer> AskHeld(Contracts.HeldAsk ask, CancellationToken cancel) =>
        throw new InvalidDataException("This region takes no working files.");

    /// <summary>No more will come: followers end.</summary>
    Task CompleteLog(AttemptId attempt, CancellationToken cancel);
}
