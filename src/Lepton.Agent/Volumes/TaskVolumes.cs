using Lepton.Agent.Attempts;
using Lepton.Agent.Teams;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Volumes;

/// <summary>The volumes of one attempt. It sees each under the path that the node has it at.</summary>
/// <param name="Checkpoint">The folder of <c>checkpoint.path</c>; null: the task has none.</param>
internal sealed record TaskVolumes(IReadOnlyList<Volume> All, string? Checkpoint)
{
    public const string Placeholder = "volumes.";

    /// <summary>A call into a file system whose server is gone may never return.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    /// <exception cref="PreparationException">A volume or the checkpoints' folder cannot be had.</exception>
    public static async Task<TaskVolumes> Open(
        IReadOnlyList<Volume> ofNode, RunSpec run, TeamUser? user, CancellationToken cancel)
    {
        var volumes = new List<Volume>();
        foreach (var name in run.Template.Volumes ?? [])
        {
            var volume = ofNode.FirstOrDefault(v => v.Name == name && v.IsOpenTo(run.Tenant))
                ?? throw Later($"This node has no volume {name} for team {run.Tenant}.");
            await RequireMounted(volume, cancel);
            volumes.Add(volume);
        }

        if (run.Template.CheckpointPath?.Split('/', 2) is not [var home, var below] || run.IsSetupOnly)
        {
            return new TaskVolumes(volumes, null);
        }

        var holder = volumes.First(volume => volume.Name == home);
        return new TaskVolumes(volumes, await MakeFolder(holder, WithIndex(below, run), user, cancel));
    }

    /// <summary>Runs the first calls of an attempt into the checkpoint volume.</summary>
    /// <exception cref="PreparationException">The volume is missing, hangs or refuses a call.</exception>
    public static async Task Use(Volume volume, Func<bool> calls, CancellationToken cancel)
    {
        await RequireMounted(volume, cancel);
        try
        {
            await InTime(volume, calls, cancel);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw Later($"The gang's checkpoint folder cannot be made on {volume.Name}: {refused.Message}.");
        }
    }

    /// <summary>The folder of <c>checkpoint.path</c> on this node; null if there is none.</summary>
    public static string? CheckpointFolder(IReadOnlyList<Volume> ofNode, RunSpec run) =>
        run.Template.CheckpointPath?.Split('/', 2) is [var home, var below]
        && ofNode.FirstOrDefault(volume => volume.Name == home) is { } holder
            ? Path.Join(holder.Path, WithIndex(below, run))
            : null;

    public string? PathOf(string placeholder) =>
        All.FirstOrDefault(volume => Placeholder + volume.Name == placeholder)?.Path;

    public IEnumerable<string> Paths(bool areWritable) =>
        All.Where(volume => volume.IsWritable == areWritable).Select(volume => volume.Path);

    public void AddTo(IDictionary<string, string> variables, TaskTemplate template)
    {
        foreach (var volume in All) variables[$"LEPTON_VOLUME_{VariableNames.PartOf(volume.Name)}"] = volume.Path;
        if (Checkpoint is null) return;
        variables[VariableNames.OwnCheckpointFolder] = Checkpoint;
        if (!template.Env.ContainsKey(VariableNames.CheckpointFolder))
        {
            variables[VariableNames.CheckpointFolder] = Checkpoint;
        }
    }

    private static string WithIndex(string path, RunSpec run) =>
        path.Replace("${index}", Placeholders.IndexOf(run), StringComparison.Ordinal);

    private static async Task RequireMounted(Volume volume, CancellationToken cancel)
    {
        if (await InTime(volume, () => IsMounted(volume.Path), cancel)) return;
        throw Later(
            $"The volume {volume.Name} does not seem to be mounted on this node: {volume.Path} is missing, or is an "
            + "empty folder of the root file system.");
    }

    /// <summary>A mount point without its mount would take checkpoints that no other node finds.</summary>
    private static bool IsMounted(string path) => Directory.Exists(path)
        && (FileCalls.StateOf(path + "/.")?.Device != FileCalls.StateOf("/")?.Device
            || Directory.EnumerateFileSystemEntries(path, "*", new EnumerationOptions { AttributesToSkip = 0 }).Any());

    /// <summary>The team's user makes the folder, because root would follow any link on the volume.</summary>
    private static async Task<string> MakeFolder(Volume volume, string below, TeamUser? user, CancellationToken cancel)
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(Path.Join(volume.Path, below)));
        if (!volume.IsWritable) throw Later($"The volume {volume.Name} is read-only on this node.");
        try
        {
            if (!path.StartsWith(volume.Path + '/', StringComparison.Ordinal)) throw new IOException("it leads out");
            if (user is null) await InTime(volume, () => Directory.CreateDirectory(path).Exists, cancel);
            else if (await TeamUsers.Run(user, "mkdir", "-p", path) is { Ok: false } no) throw new IOException(no.Why);
            return path;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new PreparationException(
                $"The folder of checkpoint.path cannot be made on {volume.Name}: {refused.Message}", refused);
        }
    }

    private static async Task<bool> InTime(Volume volume, Func<bool> call, CancellationToken cancel)
    {
        try
        {
            return await Task.Factory.StartNew(call, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                .WaitAsync(s_limit, cancel);
        }
        catch (TimeoutException)
        {
            throw Later($"The volume {volume.Name} does not answer on this node.");
        }
    }

    private static PreparationException Later(string why) => new(why) { MayWorkLater = true };
}
