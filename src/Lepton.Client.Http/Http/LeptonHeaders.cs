namespace Lepton.Client;

/// <summary>Headers of the REST API beside the usual ones.</summary>
public static class LeptonHeaders
{
    public const string IdempotencyKey = "Idempotency-Key";

    /// <summary><c>true</c>: the key had been accepted before; this is the first answer again.</summary>
    public const string IdempotentReplayed = "Idempotent-Replayed";

    /// <summary>The region that answers. Where callers sign in, only they are told.</summary>
    public const string Region = "Lepton-Region";

    /// <summary>Beside <see cref="Region"/>, the other regions that serve the caller: <c>name=URL, ...</c></summary>
    public const string OtherRegions = "Lepton-Other-Regions";

    public const string LogTask = "Lepton-Task";
    public const string LogTaskState = "Lepton-Task-State";
    public const string LogAttempt = "Lepton-Log-Attempt";
    public const string LogNewestAttempt = "Lepton-Log-Newest-Attempt";
    public const string LogOffset = "Lepton-Log-Offset";
    public const string LogFirst = "Lepton-Log-First";
    public const string LogLength = "Lepton-Log-Length";
    public const string LogComplete = "Lepton-Log-Complete";

    /// <summary>Present: the region that has the whole log does not answer, and this is the end of it as another kept it.</summary>
    public const string LogCopyOf = "Lepton-Log-Copy-Of";

    /// <summary>When that region was last heard of.</summary>
    public const string LogLastHeardAt = "Lepton-Log-Last-Heard-At";
}
