namespace Lepton.Links;

/// <summary>What a silo's proxy and an agent say to each other about the replicas of services.</summary>
internal static class ReplicaProtocol
{
    /// <summary>The answer never ends. Each line lists all attempts that are ready, with blanks between them.</summary>
    public const string ReadyPath = "/replicas";

    /// <summary>In a request it names the attempt that is to answer, and in an answer the one that did.</summary>
    public const string ReplicaHeader = "Lepton-Replica";

    /// <summary>The most open requests of the replica, from all silos together.</summary>
    public const string LimitHeader = "Lepton-Limit";

    /// <summary>Marks an answer whose request has reached no replica. Its value says why.</summary>
    public const string NotStartedHeader = "Lepton-Not-Started";

    public const string Full = "full", Away = "away";

    /// <summary>A request or a WebSocket is ended when nothing has passed for this long.</summary>
    public static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(15);

    /// <summary>Joins a server and a request's target as it was sent. Decoding would make %2F and %252F one.</summary>
    public static Uri Join(string server, string target) => new(
        server.TrimEnd('/') + target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
}
