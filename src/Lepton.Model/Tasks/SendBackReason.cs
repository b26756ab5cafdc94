using Orleans;

namespace Lepton.Model;

/// <summary>Why a region has returned a guest to its owner without starting it.</summary>
[GenerateSerializer, Alias("SendBackReason")]
internal enum SendBackReason
{
    /// <summary>The attempt was not returned, or no reason was given.</summary>
    Unspecified,

    /// <summary>The region cannot start it at present.</summary>
    Unavailable,

    /// <summary>No node of the region, or no quota of its queue there, could ever hold it.</summary>
    NeverFits,

    /// <summary>It needs machines for which the region's pools have no budget.</summary>
    OverBudget,

    /// <summary>Its queue has too little quota there, and the regions differ in their fleet quotas.</summary>
    OverQuota,
}
