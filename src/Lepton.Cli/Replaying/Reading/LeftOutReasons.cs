namespace Lepton.Cli.Replaying;

/// <summary>Why a line of an export counts in no wait.</summary>
internal static class LeftOutReasons
{
    public const string NoRecord = "too few fields, as after a line break in a name";
    public const string Unreadable = "a value cannot be read";
    public const string Step = "a step of a job";
    public const string StillWaits = "the job still waits";
    public const string NeverStarted = "the job ended before it started";
    public const string NoRunTime = "the job has no run time";
    public const string Twice = "the same run stands in an earlier line";
    public const string Shares = "the job had only a shard or share of a GPU";
    public const string NoGpus = "the job had no GPU, and names no node with GPUs";
    public const string OnlyCpus = "the job had no GPU; it is replayed, as it used a node with GPUs";
    public const string TooLarge = "the job does not fit on the nodes of its cluster";
    public const string Outside = "the job arrived outside the period that all exports cover";
}
