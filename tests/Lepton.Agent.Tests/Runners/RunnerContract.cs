using System.Globalization;
using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Runners;

/// <summary>What every runner must do. A new runner gets a class that derives from this one.</summary>
public abstract class RunnerContract : IAsyncLifetime
{
    /// <summary>A command that writes <c>seen</c> once <c>go</c> exists, unless it is frozen.</summary>
    private const string Watcher = "echo up >up; while [ ! -e go ]; do sleep 0.02; done; echo seen >seen";

    private const string Stubborn = "trap : TERM; echo up >up; while :; do sleep 0.05; done";

    private static readonly TimeSpan s_long = TimeSpan.FromMinutes(10);

    private readonly List<Keepers> _later = [];
    private Bench? _bench;
    private Assignment _assignment = null!;
    private IExecution? _execution;

    private protected Bench Bench => _bench!;

    private protected AttemptId Attempt => _assignment.Attempt;

    private protected virtual bool HasMounts => OfRunner(Bench.Assignment(["true"]).Run.Template).Image is not null;

    private AttemptFolder Folder => AttemptFolder.Of(Bench.Folder, Attempt);

    public async ValueTask InitializeAsync() => _bench = await NewBench();

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        if (_bench is null) return;
        if (_execution is not null) await Bench.Parts.NewRunners().For(_assignment).Remove(Attempt, Folder);
        _later.ForEach(keepers => keepers.Dispose());
        await _bench.DisposeAsync();
    }

    [Theory]
    [InlineData(0, AttemptEndCause.Completed)]
    [InlineData(9, AttemptEndCause.ExitNonZero)]
    public async Task Says_how_the_command_ended_and_leaves_nothing(int code, AttemptEndCause cause)
    {
        var execution = await Start($"echo up >up; echo last words; sleep 600 & exit {code}");

        var end = await Ended(execution);

        Assert.Equal((cause, code), (end.Cause, end.ExitCode));
        Assert.Contains("last words", await File.ReadAllTextAsync(Folder.Log), StringComparison.Ordinal);
        Assert.Empty(Marked());
    }

    [Fact]
    public async Task Runs_the_program_at_the_path_of_the_first_attempt()
    {
        // The stand-in for Docker mounts nothing, and neither does an agent that is not root.
        var isProcess = OfRunner(Bench.Assignment(["true"]).Run.Template).Image is null;
        if (!(isProcess ? await MountNamespace.IsAllowed() : HasMounts)) return;
        var first = Path.Combine(Bench.Folder, "other/tasks/job_0");
        var set = Bench.Data.Keep($$"""{"files": [], "paths": ["{{first}}"]}""");

        await Ended(await Start("echo $(pwd -P) $RESTORE_FROM >$CHECKPOINT_DIR/a; echo up >up", restoreFrom: set));

        Assert.Equal($"{first}/work {first}/restore\n", await File.ReadAllTextAsync($"{Folder.Checkpoint}/a"));
    }

    [Fact]
    public async Task Gives_the_program_its_own_checkpoint_folder_and_reads_its_bar()
    {
        var own = HasMounts ? "/var/saves" : "saves";
        var script = $"echo 7 >{own}/model; printf '\\r 40%%|####  | 4/10 [00:04<00:06]'; echo up >up";

        await Ended(await Start(script, template => template with { CheckpointFolder = own }));

        var saves = own == "saves" ? InWork(own) : Folder.Checkpoint;
        Assert.Equal("7\n", await File.ReadAllTextAsync(Path.Combine(saves, "model")));
        var bar = Assert.Single(Directory.GetFiles(Folder.Path, "bar", SearchOption.AllDirectories));
        Assert.Equal(["4", "10"], (await File.ReadAllTextAsync(bar)).Split(' ')[1..3]);
    }

    [Fact]
    public async Task Leaves_only_the_files_of_the_program_in_its_working_folder()
    {
        await Ended(await Start("mkdir runs; echo 7 >runs/model; echo up >up"));

        Assert.Equal(["runs/model", "up"], LeftList.OfWork(Folder).Entries.Select(file => file.Name));
    }

    [Fact]
    public async Task Sends_the_signal_that_the_task_has_chosen()
    {
        var execution = await Start(
            "trap 'exit 8' USR1; echo up >up; while :; do sleep 0.05; done",
            template => template with { StopSignal = "USR1" });

        execution.Stop(s_long);

        Assert.Equal(8, (await Ended(execution)).ExitCode);
    }

    [Fact]
    public async Task Asks_the_command_to_stop()
    {
        var execution = await Start("trap 'exit 7' TERM; echo up >up; while :; do sleep 0.05; done");

        execution.Stop(s_long);

        Assert.Equal(7, (await Ended(execution)).ExitCode);
    }

    [Fact]
    public async Task Kills_a_command_that_outlasts_its_grace()
    {
        var execution = await Start(Stubborn);

        execution.Stop(TimeSpan.FromMilliseconds(100));

        Assert.Equal(128 + Native.SigKill, (await Ended(execution)).ExitCode);
        Assert.Empty(Marked());
    }

    [Fact]
    public async Task The_next_agent_finds_the_command_and_learns_its_exit_code()
    {
        var first = await Start($"{Watcher}; exit 4");

        var found = await FoundByNextAgent();
        await Go();

        Assert.Equal(first.StartedAt, found.StartedAt);
        Assert.Equal(4, (await Ended(found)).ExitCode);
    }

    [Fact]
    public void Finds_nothing_of_a_command_that_was_never_started()
    {
        _assignment = Bench.Assignment(["/bin/true"], OfRunner);
        Folder.Create(_assignment);

        Assert.Null(Bench.Parts.NewRunners().For(_assignment).Find(_assignment, Folder));
    }

    [Fact]
    public async Task A_paused_command_stands_still_and_goes_on_when_it_is_resumed()
    {
        var execution = await Start(Watcher);
        Assert.Null(execution.PausedSince);

        await execution.Pause();
        await execution.Pause();
        await Frozen();
        await Go();
        var found = await FoundByNextAgent();
        Assert.NotNull(found.PausedSince);
        Assert.False(File.Exists(InWork("seen")));
        await found.Resume();
        await found.Resume();

        Assert.Equal(AttemptEndCause.Completed, (await Ended(found)).Cause);
        Assert.True(File.Exists(InWork("seen")));
    }

    [Fact]
    public async Task A_paused_command_is_killed_without_being_thawed()
    {
        var execution = await Start($"trap 'echo asked >seen' TERM CONT; {Watcher}");
        await execution.Pause();
        await Frozen();
        await Go();

        execution.Stop(s_long);
        execution.Stop(null);

        await Ended(execution);
        Assert.False(File.Exists(InWork("seen")));
        Assert.Empty(Marked());
    }

    [Fact]
    public async Task A_paused_command_is_asked_to_stop_once_it_is_resumed()
    {
        var execution = await Start("trap 'exit 7' TERM; echo up >up; while :; do sleep 0.05; done");
        await execution.Pause();
        await Frozen();

        execution.Stop(s_long);
        await execution.Resume();

        Assert.Equal(7, (await Ended(execution)).ExitCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_end_of_the_lease_stops_the_command_when_the_agent_is_dead(bool keeperToo)
    {
        await Start(Stubborn, Bench.Stopping);

        await LoseLease(keeperToo);

        await Within.So(() => Marked().Count == 0, "the command is gone");
        Assert.Equal(AttemptEndCause.LeaseExpired, (await Ended(await FoundByNextAgent())).Cause);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_end_of_the_lease_pauses_the_command_when_the_agent_is_dead(bool keeperToo)
    {
        await Start($"trap '' TERM; {Watcher}", t => t with { Grace = s_long });

        await LoseLease(keeperToo);

        await Frozen();
        await Go();
        var found = await FoundByNextAgent();
        Assert.NotNull(found.PausedSince);
        Assert.False(File.Exists(InWork("seen")));
        Bench.Deadline.Renew(Bench.Clock.GetUtcNow() + s_long);

        // The guard of the next keeper may freeze the command once more, so it is resumed until it ends.
        await Within.So(() => found.Resume().Wait(s_long) && found.Exited.IsCompleted, "the command goes on");
        var end = await Ended(found);
        Assert.True(File.Exists(InWork("seen")), $"{end}\n{await File.ReadAllTextAsync(Folder.Log)}");
    }

    [Theory]
    [InlineData(DisconnectAction.Pause, false)]
    [InlineData(DisconnectAction.Run, false)]
    [InlineData(DisconnectAction.Run, true)]
    public async Task A_command_outlives_its_lease_no_longer_than_its_policy_says(DisconnectAction then, bool keeperToo)
    {
        var time = TimeSpan.FromSeconds(1);
        await Start(Stubborn, t => t with { Disconnect = new(then, time) });

        await LoseLease(keeperToo);

        await Within.So(() => Marked().Count == 0, "the command is gone");
        Assert.True(Bench.Clock.GetUtcNow() >= Bench.Deadline.Until + (time / 2));
        Assert.Equal(AttemptEndCause.LeaseExpired, (await Ended(await FoundByNextAgent())).Cause);
    }

    /// <summary>What every runner with mounts must do. A process gets a link instead, if it can.</summary>
    private protected async Task KeepsWhatIsSavedAtThePathOfAnotherMachine()
    {
        static TaskTemplate InOwnFolder(TaskTemplate template) => template with { CheckpointFolder = "runs" };
        string? saved;
        await using (var other = new Bench(change: parts => parts with { Data = Bench.Data }))
        {
            var first = other.Assignment(["/bin/sh", "-c", "mkdir -p runs; realpath runs >runs/last"], InOwnFolder);
            saved = (await other.Run(first)).CheckpointRef;
        }

        await Ended(await Start("read old <runs/last; echo 7 >$old/best; echo up >up", InOwnFolder, saved));

        Assert.Equal("7\n", await File.ReadAllTextAsync(InWork("runs/best")));
    }

    private protected abstract Task<Bench> NewBench();

    /// <summary>Makes a template one that this runner runs.</summary>
    private protected abstract TaskTemplate OfRunner(TaskTemplate template);

    /// <summary>Whether the command is frozen, as the kernel or the engine reports it.</summary>
    private protected abstract bool IsFrozen();

    /// <summary>The living processes that carry the attempt's mark.</summary>
    private protected List<ProcStat> Marked() =>
    [
        .. ProcFile.Pids()
            .Where(pid => ProcFile.Variable(pid, ProcessIdentity.Marker) == Attempt.ToString())
            .Select(pid => ProcStat.Read(pid))
            .OfType<ProcStat>()
            .Where(process => process.IsLiving),
    ];

    /// <summary>Starts a script, and waits until it has written <c>up</c>.</summary>
    private protected async Task<IExecution> Start(
        string script, Func<TaskTemplate, TaskTemplate>? change = null, string? restoreFrom = null)
    {
        change ??= template => template;
        _assignment = Bench.Assignment(
            ["/bin/sh", "-c", script], template => change(OfRunner(template) with { Grace = TimeSpan.Zero }),
            run => run with { RestoreFrom = restoreFrom });
        Folder.Create(_assignment);
        var cancel = TestContext.Current.CancellationToken;
        var runner = Bench.Parts.NewRunners().For(_assignment);
        using var run = Bench.Parts.NewRun(_assignment, Folder, runner, Bench.Reports);
        var start = await run.Prepare(cancel);
        _execution = await start();
        await Within.Line(InWork("up"));
        return _execution;
    }

    private protected static async Task<ExecutionEnd> Ended(IExecution execution)
    {
        await Within.Limit(execution.Exited, "the end of the command");
        return await Within.Limit(execution.Collect(), "the removal of what is left");
    }

    private protected Task Frozen() => Within.So(IsFrozen, "the command is frozen");

    private protected string InWork(string name) => Path.Combine(Folder.Work, name);

    private Task Go() => File.WriteAllTextAsync(InWork("go"), "");

    /// <summary>Lets the agent die, and the keeper too if asked, and ends the lease.</summary>
    private protected virtual async Task LoseLease(bool keeperToo)
    {
        var keeper = (await Bench.Keepers.Begin()).Pid;
        var guardFile = Path.Combine(Bench.Folder, "keeper", "guard");
        var guard = int.Parse(await Within.Line(guardFile), CultureInfo.InvariantCulture);
        if (!keeperToo) await Bench.HoldGuard();
        if (!keeperToo) await Bench.ShortenLease(TimeSpan.FromSeconds(1));
        Bench.Keepers.Dispose();
        if (!keeperToo) return;
        Native.Kill(keeper, Native.SigKill);
        Bench.Deadline.Renew(Bench.Clock.GetUtcNow());

        // The guard looks again when its sleep ends.
        foreach (var sleep in Family.Below(guard)) Native.Kill(sleep.Pid, Native.SigTerm);
    }

    private async Task<IExecution> FoundByNextAgent()
    {
        Bench.Keepers.Dispose();
        var keepers = new Keepers(Bench.Folder, Bench.Exits);
        _later.Add(keepers);
        await keepers.Join();
        var runner = (Bench.Parts with { Keepers = keepers }).NewRunners().For(_assignment);
        return Assert.IsAssignableFrom<IExecution>(runner.Find(_assignment, Folder));
    }
}
