using Orleans;

namespace Lepton.Model;

/// <summary>What a program's failure at its start says about the checkpoint that it was given.</summary>
[GenerateSerializer, Alias("RestoreVerdict")]
internal enum RestoreVerdict
{
    None,

    /// <summary>It is the first such failure with this checkpoint.</summary>
    Suspected,

    /// <summary>It is the second, so the next attempt gets the checkpoint before.</summary>
    Rejected,

    /// <summary>The program fails with the checkpoint before too, so the rejected one is used again.</summary>
    Cleared,

    /// <summary>That has happened to another member of its gang.</summary>
    PeerCleared,
}
