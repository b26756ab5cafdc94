using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Keeping;

/// <summary>One attempt as the keeper holds it: from its start until the agent has taken note of its end.</summary>
/// <param name="Id">Value of the mark that all its processes carry.</param>
/// <param name="Folder">Where its record and log are.</param>
/// <param name="LeaseGrace">Between SIGTERM and the deadline when the lease runs out.</param>
/// <param name="Client">Environment of the container engine's client; null: it runs in no container.</param>
internal sealed record Kept(string Id, string Folder, TimeSpan LeaseGrace, IReadOnlyList<string>? Client)
{
    /// <summary>No process has this number.</summary>
    public const int NoPid = int.MaxValue;

    /// <summary>Leader of its session.</summary>
    public int Pid { get; init; } = NoPid;

    public long StartTicks { get; init; }

    /// <summary>What the end of the lease does to it.</summary>
    public DisconnectAction Then { get; init; } = DisconnectAction.Stop;

    /// <summary>How long it may outlive the lease, paused or running.</summary>
    public TimeSpan For { get; init; }

    /// <summary>The deadline at which it was last frozen; null: it never was.</summary>
    public TimeSpan? FrozenAt { get; set; }

    public ProcessTree Tree => new(new ProcessIdentity(ProcessIdentity.ThisBoot, Pid, StartTicks), Id);

    /// <summary>How long before the deadline the keeper first has to act.</summary>
    public TimeSpan Notice => Then == DisconnectAction.Stop ? LeaseGrace : TimeSpan.Zero;

    /// <summary>The policy as the guard reads it in the record, with hundredths of a second.</summary>
    public string Policy => Then switch
    {
        DisconnectAction.Pause => $"pause:{Frame.Text((long)For.TotalMilliseconds / 10)}",
        DisconnectAction.Run => $"run:{Frame.Text((long)For.TotalMilliseconds / 10)}",
        _ => "stop",
    };

    /// <summary>Of its record, see <see cref="SessionRecord"/>.</summary>
    public int Descriptor { get; init; } = -1;

    public int EndAt { get; init; }

    /// <summary>Of the command itself; what it has started may live on.</summary>
    public int? Code { get; set; }

    public bool IsLeaderGone { get; set; }

    /// <summary>Nobody of it lives.</summary>
    public bool IsOver { get; set; }

    public bool LeaseRanOut { get; set; }

    /// <summary>It was asked to end: whoever is left has until <see cref="KillAt"/>.</summary>
    public bool IsAsked { get; set; }

    /// <summary>On the boot-time clock; null: never, or it has passed.</summary>
    public TimeSpan? KillAt { get; set; }

    /// <summary>Whoever is left is killed wherever it is seen.</summary>
    public bool IsKilled { get; set; }

    /// <summary>
    /// Whether the programs that outlived its command ended by themselves after they were asked; null: none is known.
    /// </summary>
    public bool? OthersEndedInOrder { get; set; }

    public RecordedEnd End => new(Code, LeaseRanOut) { OthersEndedInOrder = OthersEndedInOrder == true && !IsKilled };

    public StopSignal StopSignal { get; init; } = new();

    /// <summary>What it prints to; null: to its log itself.</summary>
    public LogPipe? Pipe { get; set; }

    public Frame Runs() => new("runs",
    [
        ("id", Id), ("pid", Frame.Text(Pid)), ("ticks", Frame.Text(StartTicks)),
        ("grace", Frame.Text((long)LeaseGrace.TotalMilliseconds)), ("folder", Folder),
    ]);

    public Frame Ended() => new("ended",
    [
        ("id", Id), ("pid", Frame.Text(Pid)), ("ticks", Frame.Text(StartTicks)),
        ("code", Code is { } code ? Frame.Text(code) : ""), ("lapsed", LeaseRanOut ? "1" : ""),
        ("orderly", End.OthersEndedInOrder ? "1" : ""),
    ]);
}
