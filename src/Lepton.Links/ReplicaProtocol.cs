using System.Text;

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

    /// <summary>This limit marks a scrape, which is no open request and no sign of life.</summary>
    public const int ScrapeLimit = int.MaxValue;

    /// <summary>Marks an answer whose request has reached no replica. Its value says why.</summary>
    public const string NotStartedHeader = "Lepton-Not-Started";

    /// <summary>Marks the agent's own answer to a request whose connection to the program broke.</summary>
    public const string BrokenHeader = "Lepton-Broken";

    public const string Full = "full", Away = "away";

    /// <summary>A request or a WebSocket is ended when nothing has passed for this long.</summary>
    public static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(15);

    /// <summary>Latin-1 keeps each byte of a header as it is. The API reads idempotency keys as UTF-8.</summary>
    public static Encoding HeaderEncoding(string name) =>
        name.Equals("Idempotency-Key", StringComparison.OrdinalIgnoreCase) ? Encoding.UTF8 : Encoding.Latin1;

    /// <summary>Whether an answer's body may follow long after its headers, which are then sent ahead.</summary>
    public static bool IsStream(HttpResponseMessage answer) =>
        (int)answer.StatusCode is >= 200 and not (204 or 205 or 304)
        && answer.RequestMessage?.Method != HttpMethod.Connect
        && !answer.Content.Headers.NonValidated.Contains("Content-Length");

    /// <summary>Joins a server and a request's target as it was sent. Decoding would make %2F and %252F one.</summary>
    public static Uri Join(string server, string target) => new(
        server.TrimEnd('/') + target, new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true });
}
