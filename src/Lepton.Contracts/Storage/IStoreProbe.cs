namespace Lepton.Contracts;

/// <summary>Tries the store ahead of a write that can wait.</summary>
internal interface IStoreProbe
{
    /// <summary>The answer is of a probe that began after this call. It takes as long as the store does.</summary>
    Task<bool> TakesWrites();
}
