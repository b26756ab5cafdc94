using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>Brings what buddy jobs have written into this region, for its mirrors.</summary>
internal interface IBuddyFiles
{
    /// <summary>
    /// Answers <see cref="FetchFiles"/> within seconds. A longer transfer goes on until it is asked for again.
    /// </summary>
    Task<Reply> Fetch(ImmutableArray<ArtifactRef> files);
}

/// <summary>Copies the logs and metrics of buddy jobs to a second region, some seconds behind.</summary>
internal interface IBuddyLogs
{
    /// <summary>A mirror of this region has stored the row of a task, as its holder or as the buddy.</summary>
    void Note(MirrorRow by, TaskRow task);
}
