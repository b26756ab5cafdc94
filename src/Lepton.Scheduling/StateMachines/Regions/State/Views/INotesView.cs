using Lepton.Scheduling.Queueing;

namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>What passes and ended jobs leave for later readers.</summary>
internal interface INotesView : IWorkView
{
    /// <summary>The machines that deadlines have asked of this region's pools.</summary>
    MachineRequests Requests { get; }

    QuoteHistory Quotes { get; }

    /// <summary>Why elastic arrays found no spare capacity in the newest pass.</summary>
    Dictionary<FreshGroup, string> StalledArrays { get; }

    ForetoldStarts Foretold { get; }

    StartErrors StartErrors { get; }

    ClosedJobs Closed { get; }
}
