namespace Lepton;

// Marks that agents and silos write beside a program's output, and that the command line reads. A log is plain bytes
// and outlives releases, so these are a stored format: never reword them.
internal static class LogMarks
{
    public const string BuildBegins = "building the environment";
    public const string BuildEnds = "the environment is ready";
    public const string InputsFetched = "the inputs were fetched";

    // Every note on missing bytes contains this.
    public const string Gap = "of this log";

    // The message of a failed attempt quotes its log after this. Only stored messages of 0.2.0 are searched for it.
    public const string Quote = "; its last line: ";
}
