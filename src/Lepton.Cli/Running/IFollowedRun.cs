using Lepton.Client.Wire;

namespace Lepton.Cli.Running;

/// <summary>A submitted job whose output and exit code become those of this process.</summary>
internal interface IFollowedRun
{
    SubmitAccepted Job { get; }

    /// <summary>Whoever waits for it has asked it to end: that is no failure.</summary>
    bool IsToEnd { get; set; }

    /// <summary>How to see again what it prints.</summary>
    string ComeBack { get; }

    /// <summary>Prints on to the end and gives the exit code. What was printed before is not repeated.</summary>
    Task<int> ToItsEnd(CommandContext context);
}
