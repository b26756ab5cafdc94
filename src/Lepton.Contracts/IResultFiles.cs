using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Stores results of a map as an artifact of this region, with the team and residency of its job.</summary>
internal interface IResultFiles
{
    Task<ArtifactRef> Put(JobSpec job, Stream lines);
}
