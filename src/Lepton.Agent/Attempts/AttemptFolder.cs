using System.Text;
using Lepton.Agent.Keeping;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>
/// Where one attempt lives on disk: everything that an agent started later needs to take it over, and everything the task sees.
/// </summary>
internal sealed class AttemptFolder(string path)
{
    public const string LogName = LogPipe.LogName, AssignmentName = "assignment.json";

    private const string WorkName = "work", OutName = "out", CheckpointName = "checkpoint", EndName = "end.json", PidName = "pid";

    /// <summary>Names of the folders that are there before a task begins.</summary>
    public static IReadOnlyList<string> OfAll { get; } = [WorkName, OutName, CheckpointName];

    /// <summary>Names of the files that every attempt writes anew; blank ones count as missing.</summary>
    public static IReadOnlyList<string> OfEach { get; } = [EndName, PidName];

    private const string RestoreName = "restore";

    private string? _home;

    public string Path => path;

    /// <summary>Where the folder really lies: see <see cref="TaskPaths"/>.</summary>
    public string Home => _home ?? path;

    public TaskView View { get; set; } = TaskView.None;

    /// <summary>The secrets of the task, which no remark may show.</summary>
    public IReadOnlyCollection<string> Secrets { get; set; } = [];

    /// <summary>The names in the output folder that the region has not taken. They join the working files.</summary>
    public IReadOnlyCollection<string> Unsent { get; set; } = [];

    /// <summary>The reason for <see cref="Delete"/>.</summary>
    public WhyDeleted WhyItGoes { get; set; }

    /// <summary>Working folder of the task unless its spec names another one.</summary>
    public string Work => AtHome(WorkName);

    /// <summary>LEPTON_OUTPUT_DIR.</summary>
    public string Out => AtHome(OutName);

    /// <summary>Staged inputs and outputs of other tasks.</summary>
    public string Inputs => AtHome("in");

    /// <summary>CHECKPOINT_DIR.</summary>
    public string Checkpoint => Shared is not null ? $"{Shared}/{CheckpointName}"
        : CheckpointInWork is { } own ? System.IO.Path.GetFullPath(System.IO.Path.Combine(Work, own))
        : DefaultCheckpoint;

    /// <summary>The folder on a volume with the checkpoint and restored files of the whole gang, if any.</summary>
    public string? Shared { get; set; }

    public string DefaultCheckpoint => AtHome(CheckpointName);

    /// <summary>The program's own checkpoint folder, if that is below the working folder.</summary>
    /// <remarks>It is no link to the default folder, because programs remove and recreate it.</remarks>
    public string? CheckpointInWork { get; set; }

    /// <summary>RESTORE_FROM.</summary>
    public string Restore => System.IO.Path.Combine(Shared ?? Home, RestoreName);

    /// <summary>The index of the checkpoint in <see cref="Restore"/>.</summary>
    public string RestoreIndex => In("restore.json");

    /// <summary>LEPTON_METRICS_FILE.</summary>
    public string Metrics => AtHome("metrics.jsonl");

    /// <summary>Every value that the task has reported, for the region.</summary>
    public string Series => In("series");

    /// <summary>How far its reports were read for <see cref="Series"/>.</summary>
    public string SeriesState => In("series.read");

    public string Log => In(LogName);

    /// <summary>The folders that are the task's own: links in one may lead into another.</summary>
    public IReadOnlyList<string> OfTask => Shared is null ? OnNode : [.. OnNode, Shared];

    /// <summary>Those of <see cref="OfTask"/> that no other member of a gang uses.</summary>
    public string[] OnNode => [Out, Work, DefaultCheckpoint, Inputs, AtHome(RestoreName)];

    /// <summary>The folders of the task belong to the user of its team.</summary>
    public bool IsOfTeam => FileRights.User == 0 && FileCalls.StateOf(Work) is { Owner: > 0 };

    /// <summary>The folder that the agent shares with the guard of a pod.</summary>
    public string PodControl => In("pod");

    public string Pid => In(PidName);

    /// <summary>What keeper and guard run beside their kills when the lease runs out; absent: nothing more.</summary>
    public string KillScript => In("kill");

    private string StateFolder => System.IO.Path.GetFullPath("../..", System.IO.Path.GetFullPath(path));

    private string AssignmentFile => In(AssignmentName);

    private string JobFilesFile => In("checkpoint-job-files.json");

    private string EndFile => In(EndName);

    private string GivenFile => In("given-files");

    /// <summary>Folder of an attempt below the agent's state folder; its name is safe whatever the id holds.</summary>
    public static AttemptFolder Of(string stateFolder, AttemptId attempt) => new(System.IO.Path.Combine(Root(stateFolder), NameOf(attempt)));

    /// <summary>When it was given to its attempt, on the clock of its files; null: nobody knows.</summary>
    public long? BeganAt => FileCalls.StateOf(AssignmentFile)?.WrittenAt;

    public static IEnumerable<AttemptFolder> All(string stateFolder) =>
        from folder in Directory.Exists(Root(stateFolder)) ? Directory.GetDirectories(Root(stateFolder)) : []
        select new AttemptFolder(folder) { _home = TaskPaths.Of(folder) };

    /// <summary>As its folders were before the task began; null: they are used once.</summary>
    public FolderSeal? Seal { get; private set; }

    /// <param name="assignment">What is to run in it.</param>
    /// <param name="spares">Folders that are ready; null: all are made.</param>
    public void Create(Assignment assignment, SpareFolders? spares = null)
    {
        FolderSeal? seal = null;
        if (spares?.TryTake(path, out seal) != true) Make(path);
        Seal = seal;
        WholeFile.WriteNew(AssignmentFile, AgentJson.ToBytes(assignment));
    }

    /// <summary>Gives the folder the path that all attempts of its task have. False: another attempt has it.</summary>
    public bool TakeTaskPath()
    {
        Seal = null;
        return (_home = TaskPaths.Take(path)) is not null;
    }

    public void ReleaseTaskPath()
    {
        if (_home is not null) TaskPaths.Release(path, _home);
        _home = null;
    }

    /// <summary>
    /// Has the task, which is over, reported nothing and written no file? False also where nobody knows.
    /// </summary>
    public bool HasNoResults() => Seal is { Files: { } files } seal && files.AreIn(FileCalls.StateOf(path))
        && seal.IsWhole(path);

    /// <summary>The folders that every task has.</summary>
    public static void Make(string path)
    {
        Directory.CreateDirectory(path);
        foreach (var name in OfAll) Directory.CreateDirectory(System.IO.Path.Combine(path, name));
    }

    /// <summary>A path, or a text with paths, as the program is told it.</summary>
    public string AsSeen(string text) =>
        View.Home is { } seen ? text.Replace($"{Home}/", $"{seen}/", StringComparison.Ordinal) : text;

    /// <summary>The checkpoint folder as the program is told it. The agent cannot open this path.</summary>
    public string SeenCheckpoint => AsSeen(Checkpoint);

    /// <summary>The only way into a folder of <see cref="OfTask"/>, or into one below them.</summary>
    public ConfinedFolder Confine(string folder) => new(folder, OfTask);

    /// <summary>A new path beyond the job's reach, for what is then moved into one of its folders.</summary>
    public string NewDraft() => In($"draft-{Guid.NewGuid():N}");

    /// <summary>In the working folder, where interpreters look for what a program brings with it.</summary>
    public string WriteScript(string script) => Write(Work, ".lepton-script", script);

    /// <summary>A file with the address of each member of a gang, as launchers of MPI read it.</summary>
    public string WriteHosts(IEnumerable<string> addresses) =>
        Write(Inputs, "hosts", string.Concat(addresses.Select(address => address + "\n")));

    /// <summary>Writes a file into a folder of the task, and returns its path.</summary>
    public string Write(string folder, string name, string text)
    {
        Confine(folder).Write(name, text);
        return System.IO.Path.Combine(folder, name);
    }

    public void Delete()
    {
        ReleaseTaskPath();
        Deletions.Delete(new(path), WhyItGoes, StateFolder, path);
    }

    public void RemoveRestored()
    {
        try
        {
            var folder = Confine(Restore);
            if (!folder.Entries(depth: 0).Any()) return;
            Deletions.Delete(folder, WhyDeleted.Remakable);
            folder.MakeFolder();
        }
        catch (Exception stays) when (stays is IOException or UnauthorizedAccessException)
        {
            // Removed with the attempt.
        }
    }

    /// <summary>
    /// Null when the folder is not one of a begun attempt. One that is used again still holds the assignment of the attempt before, for a moment.
    /// </summary>
    public Assignment? ReadAssignment()
    {
        if (!File.Exists(AssignmentFile) || AgentJson.Read<Assignment>(File.ReadAllText(AssignmentFile)) is not { } found) return null;
        return NameOf(found.Attempt) == System.IO.Path.GetFileName(path) ? found : null;
    }

    /// <summary>The end was worked out in full; an agent started later reports it as it is.</summary>
    public void SaveEnd(AttemptEnd end) => WholeFile.WriteNew(EndFile, AgentJson.ToBytes(End = end));

    public AttemptEnd? ReadEnd() =>
        End = File.Exists(EndFile) ? AgentJson.Read<AttemptEnd>(File.ReadAllText(EndFile)) : null;

    /// <summary>The end that was last saved or read.</summary>
    public AttemptEnd? End { get; private set; }

    /// <summary>Records the files that its working folder had at the start.</summary>
    public void SaveGivenFiles(IEnumerable<string> files) => File.WriteAllText(GivenFile, string.Join('\0', files));

    public string[] ReadGivenFiles() => File.Exists(GivenFile) ? File.ReadAllText(GivenFile).Split('\0') : [];

    /// <summary>Stores the names that came with the job into its checkpoint folder.</summary>
    public void SaveJobFiles(List<string> names) => WholeFile.Write(JobFilesFile, AgentJson.Write(names));

    public List<string> ReadJobFiles() =>
        File.Exists(JobFilesFile) ? AgentJson.Read<List<string>>(File.ReadAllText(JobFilesFile))! : [];

    /// <summary>Adds a remark of the agent to the log while the task writes to it.</summary>
    public void TellLog(string remark) => Native.Append(Log, $"[lepton: {Masked(remark)}]\n");

    public string Masked(string text) => Secrets.Count == 0
        ? text
        : Encoding.UTF8.GetString(new SecretMask(Secrets).Take(Encoding.UTF8.GetBytes(text), isLast: true));

    /// <summary>Adds remarks of the agent to the end of the log, when nobody writes to it any more.</summary>
    public void AddToLog(IReadOnlyCollection<string> remarks)
    {
        if (remarks.Count == 0) return;
        try
        {
            const FileShare Any = FileShare.ReadWrite | FileShare.Delete;
            using var log = new FileStream(Log, FileMode.OpenOrCreate, FileAccess.ReadWrite, Any);
            log.Position = Math.Max(0, log.Length - 1);
            var lines = remarks.Select(remark => $"[lepton: {Masked(remark)}]").ToList();
            // A space behind a note tells readers that the line break before it is not the program's.
            if (log.Length > 0 && log.ReadByte() != '\n') lines[0] = $"\n{lines[0]} ";
            log.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n"));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The state of the attempt says the same.
        }
    }

    /// <summary>How the attempt ended, for whoever did not see it: as its keeper wrote it down, or its guard.</summary>
    public RecordedEnd ReadProcessEnd()
    {
        var lapsed = WholeFile.Line(In("lease")) is not null;
        var end = SessionRecord.ReadEnd(Pid) ?? default;
        return end with { LeaseRanOut = end.LeaseRanOut || lapsed };
    }

    public static string NameOf(AttemptId attempt) => NameOfId(attempt.ToString());

    public static string NameOfId(string attempt) =>
        string.Concat(attempt.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'));

    public static string Root(string stateFolder) => System.IO.Path.Combine(stateFolder, "attempts");

    private string In(string name) => System.IO.Path.Combine(path, name);

    private string AtHome(string name) => System.IO.Path.Combine(Home, name);
}
