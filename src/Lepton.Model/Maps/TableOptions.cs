using Orleans;

namespace Lepton.Model;

/// <summary>How the files of a table are chosen and read.</summary>
[GenerateSerializer, Immutable, Alias("TableOptions")]
internal sealed record TableOptions
{
    /// <summary>A glob for the paths below the table's folder or prefix; null: all files.</summary>
    [Id(0)] public string? Pattern { get; init; }

    /// <summary>The separator of CSV fields; null: it is detected.</summary>
    [Id(1)] public char? Separator { get; init; }

    /// <summary>CSV rows of separators alone are items.</summary>
    [Id(2)] public bool KeepsEmptyRows { get; init; }
}
