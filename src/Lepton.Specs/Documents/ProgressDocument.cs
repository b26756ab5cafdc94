using Lepton.Model;

namespace Lepton.Specs;

/// <summary>When an attempt that makes no progress is ended.</summary>
internal sealed record ProgressDocument
{
    private static readonly TimeSpan s_startWithin = TimeSpan.FromMinutes(30);

    /// <summary>Zero stands for <c>auto</c>.</summary>
    public TimeSpan? Timeout { get; init; } = TimeSpan.Zero;

    public TimeSpan? StartWithin { get; init; }

    public ValueList<string>? OnStall { get; init; }

    public ProgressPolicy ToPolicy() => new(
        Timeout > TimeSpan.Zero ? Timeout : null,
        StartWithin ?? (Timeout > s_startWithin ? Timeout.Value : s_startWithin))
    {
        OnStall = DefaultShell.Resolve(OnStall?.ToImmutableArray() ?? []),
    };
}
