namespace Lepton.Scheduling.Estimation;

/// <summary>Tracks which kinds of a <see cref="SpeedBook"/> the store and the other regions lack.</summary>
internal sealed class SpeedChanges
{
    private readonly HashSet<string> _stored = new(StringComparer.Ordinal);

    /// <summary>The kinds whose row must be written or deleted.</summary>
    public RecencyList Unsaved { get; } = new();

    /// <summary>The kinds that this region has measured itself.</summary>
    public RecencyList Own { get; } = new();

    public void Measured(string kind) => Own.Touch(kind);

    public void Changed(string kind)
    {
        if (!Unsaved.Contains(kind)) Unsaved.Touch(kind);
    }

    public void Evicted(string kind)
    {
        Own.Remove(kind);
        if (_stored.Contains(kind)) Changed(kind);
        else Unsaved.Remove(kind);
    }

    public void Saved(string kind, bool exists)
    {
        Unsaved.Remove(kind);
        if (exists) _stored.Add(kind);
        else _stored.Remove(kind);
    }
}
