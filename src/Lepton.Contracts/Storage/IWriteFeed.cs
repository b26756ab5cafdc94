namespace Lepton.Contracts;

/// <summary>A store that tells what this process writes to it, so that an index can follow.</summary>
internal interface IWriteFeed
{
    /// <summary>Called before the writer hears the outcome, whatever that is. It must not block or throw.</summary>
    Action<IReadOnlyList<RowWrite>>? Wrote { get; set; }
}
