namespace Lepton.Client;

/// <summary>Which ranges of a map are read.</summary>
public sealed record MapQuery
{
    /// <summary>Null: the job's only map.</summary>
    public string? Step { get; init; }

    /// <summary>True: in the order of the items. False: in the order in which they were finished.</summary>
    public bool Ordered { get; init; }

    /// <summary>0, or the cursor of the page before.</summary>
    public int From { get; init; }

    /// <summary>Whether the answer waits up to two seconds for the next range.</summary>
    public bool Wait { get; init; }
}
