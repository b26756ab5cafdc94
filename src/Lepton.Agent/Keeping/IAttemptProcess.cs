using Lepton.Agent.Processes;

namespace Lepton.Agent.Keeping;

/// <summary>The processes of one attempt, whoever started them.</summary>
internal interface IAttemptProcess
{
    /// <summary>Leader of the attempt's session.</summary>
    ProcessIdentity Identity { get; }

    /// <summary>Completes when the attempt is over.</summary>
    Task Exited { get; }

    /// <summary>After <see cref="Exited"/>, from who has seen it to its end: then nobody of it lives. Null: nobody has, and what is known is in its folder.</summary>
    RecordedEnd? End { get; }

    /// <summary>Ends it within the grace; zero: at once. Further calls can only hasten it.</summary>
    /// <param name="grace">Who is left then is killed.</param>
    /// <param name="ask">Send SIGTERM; false: it is asked in another way.</param>
    void Stop(TimeSpan grace, bool ask);
}
