namespace Lepton.Client;

/// <summary>What is executed: a command or a script.</summary>
public record SpecRun
{
    /// <summary>Program and arguments, as they are. Placeholders such as <c>${index}</c> are filled in.</summary>
    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>A program for the shell, or for what its first line names.</summary>
    public string? Script { get; init; }

    /// <summary>What reads the script when it is not the shell: <c>python3</c>.</summary>
    public IReadOnlyList<string>? Interpreter { get; init; }

    /// <summary>A container image to run in. Without a command or script, its entry point runs.</summary>
    public string? Image { get; init; }

    /// <summary>Arguments of the image's entry point, in place of a command.</summary>
    public IReadOnlyList<string>? Args { get; init; }

    public string? Workdir { get; init; }

    public Dictionary<string, string>? Env { get; init; }

    /// <summary>Variables whose values are secrets of the team, by the names of these.</summary>
    public Dictionary<string, string>? Secrets { get; init; }

    /// <summary><c>noop</c> ends at once: for measuring the way of a task.</summary>
    public string? Handler { get; init; }
}

/// <summary>A program that is given two files and exits with 0 if they are equal, with 1 if they are different.</summary>
public sealed record SpecCompare : SpecRun
{
    /// <summary>Cores and memory. Default: 1 and 512MiB.</summary>
    public SpecResources? Resources { get; init; }
}

/// <summary>When an ended run is followed by another.</summary>
public sealed record SpecRetry
{
    /// <summary>Retries, not runs. Default: 3.</summary>
    public int? Max { get; init; }

    public TimeSpan? Backoff { get; init; }

    /// <summary>After which ends: <c>nodeLost</c>, <c>exitNonZero</c> and others.</summary>
    public IReadOnlyList<string>? On { get; init; }

    /// <summary>An attempt that ran out of memory is retried with this many times as much.</summary>
    public double? MemoryFactor { get; init; }

    /// <summary>The most memory that a retry asks for, such as <c>64GiB</c>.</summary>
    public string? MaxMemory { get; init; }
}

/// <summary>How a task may be interrupted.</summary>
public sealed record SpecPreemption
{
    /// <summary>May be stopped for others.</summary>
    public bool? Preemptible { get; init; }

    /// <summary>Between the ask to stop and the kill. Default: 10.</summary>
    public int? GraceSeconds { get; init; }

    /// <summary>How often it may be stopped for others or moved to another region. Default: no limit.</summary>
    public int? MaxMoves { get; init; }

    /// <summary>The signal that asks the program to stop, such as <c>SIGUSR1</c>. Default: <c>SIGTERM</c>.</summary>
    public string? Signal { get; init; }

    public SpecRequeue? Requeue { get; init; }
}

/// <summary>Lets a program ask for another attempt, which uses no retry.</summary>
public sealed record SpecRequeue
{
    /// <summary>How often it may ask. Default: 100.</summary>
    public int? Max { get; init; }

    /// <summary>The exit codes by which it asks. It can also create the file <c>LEPTON_REQUEUE_FILE</c>.</summary>
    public IReadOnlyList<int>? ExitCodes { get; init; }
}

/// <summary>What a running task does while its region is silent.</summary>
public sealed record SpecDisconnect
{
    /// <summary><c>pause</c>, <c>run</c> or <c>stop</c>. Default: <c>pause</c>.</summary>
    public string? Then { get; init; }

    /// <summary>How long it stays paused, or runs on, before it is stopped. Default: 24 hours.</summary>
    public TimeSpan? For { get; init; }
}

/// <summary>How a task saves its progress.</summary>
public sealed record SpecCheckpoint
{
    public TimeSpan? Every { get; init; }

    /// <summary>A volume's name and a folder on it, where checkpoints stay.</summary>
    public string? Path { get; init; }

    /// <summary>The folder in which the program saves. Its saves are uploaded, and restored there.</summary>
    public string? Folder { get; init; }

    /// <summary>Each member of a gang gets back only the files that it has written.</summary>
    public bool? OwnFilesOnly { get; init; }

    /// <summary>Whether a gang's members share one folder. Default: where the nodes have a volume for it.</summary>
    public bool? Shared { get; init; }

    /// <summary>Arguments that are added when there is a checkpoint, such as <c>${newest:*.pt}</c>.</summary>
    public IReadOnlyList<string>? ResumeArgs { get; init; }
}

/// <summary>Ends an attempt that has no new step or checkpoint for too long.</summary>
public sealed record SpecProgress
{
    /// <summary>The longest time without progress. Null stands for <c>auto</c>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The longest time to the first progress. Default: 30 minutes, or the time-out if longer.</summary>
    public TimeSpan? StartWithin { get; init; }

    /// <summary>A shell command that runs in a stalled attempt before it is killed, to dump stacks.</summary>
    public string? OnStall { get; init; }
}

/// <summary>What is expected of a task.</summary>
public sealed record SpecEstimate
{
    public TimeSpan? Runtime { get; init; }

    /// <summary>The step at which the program ends.</summary>
    public int? Steps { get; init; }

    /// <summary>Relative speed by GPU model. <see cref="Runtime"/> is the duration at speed 1.</summary>
    public Dictionary<string, double>? Speed { get; init; }
}
