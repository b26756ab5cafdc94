namespace Lepton.Specs;

/// <summary>A part of a converted file that does not work in Lepton as it did before.</summary>
/// <param name="Line">Its first line, from 1. A note on the file as a whole has 0.</param>
/// <param name="LastLine">The line of its last value.</param>
/// <param name="IsDropped">True if the spec has nothing in its place.</param>
/// <param name="Subject">The option, field, variable or command.</param>
/// <param name="Message">What differs, and what to do about it.</param>
public sealed record ConversionNote(int Line, int LastLine, bool IsDropped, string Subject, string Message)
{
    /// <summary>True if the job may fail or give other results because of it; false for a routine note.</summary>
    public bool ChangesOutcome { get; init; }

    /// <summary>The note without its line: <c>not carried over: --qos: Use priority.</c></summary>
    public string Text => $"{(IsDropped ? "not carried over" : "changed")}: {Subject}: {Message}";
}
