using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Removes the rows, logs and files that a deletion has taken.</summary>
internal interface IDeletionHost
{
    /// <summary>A deletion is recorded in this job's row. The call returns at once.</summary>
    void Recorded(JobId job);
}
