using Lepton.Agent.Attempts;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Containers.Apptainer;
using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Grants;
using Lepton.Agent.Gangs;
using Lepton.Agent.Keeping;
using Lepton.Agent.Maps;
using Lepton.Agent.Transfers;
using Lepton.Agent.Volumes;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Makes an assignment ready to run: folders, staged files, placeholders filled in, environment.</summary>
/// <remarks>Hooks take part twice: before the downloads, and after them.</remarks>
internal sealed class Preparation(
    Assignment assignment,
    AttemptFolder folder,
    AttemptHooks hooks,
    NodeId node,
    IReadOnlyList<Volume> nodeVolumes,
    ReadOnlyVolumes readOnlyVolumes,
    IAttemptDevices devices,
    TaskLimits limits,
    Staging staging,
    AttemptInputs inputs,
    MapStaging maps,
    CheckpointRestore checkpoint)
{
    /// <summary>Null: this agent does not run images with Apptainer.</summary>
    public ApptainerImages? Images { get; init; }

    /// <summary>The task runs in a container or pod, which sees only what is mounted for it.</summary>
    public bool IsContained { get; init; }

    /// <summary>Whether processes can get a mount namespace.</summary>
    public required Func<Task<bool>> MayMount { get; init; }

    public long? RemoteBytes => inputs.RemoteBytes;

    /// <exception cref="PreparationException">It cannot run as asked; the message is for the user.</exception>
    public async Task<Workload> Prepare(CancellationToken cancel)
    {
        var run = assignment.Run;
        if (run.Template is { Command.IsDefaultOrEmpty: true, UsesEntryPoint: false })
            throw new PreparationException("The task has no command.");
        var reserved = await hooks.Reserve(cancel);
        var volumes = await TaskVolumes.Open(nodeVolumes, run, reserved.User, cancel);
        var toProtect = await VolumesToProtect(volumes, reserved.User, cancel);
        await StageInputs(reserved, cancel);
        if (run.Template.Files is { } files) await staging.Files(files, folder, cancel);
        await staging.Upstream(run, folder, cancel);
        SingleOutputs.Link(run, folder);
        await maps.FetchResults(cancel);
        var input = run.Input is { Version: null } asked
            ? await staging.Input(asked, folder, cancel)
            : run.IsSetupOnly ? null : inputs.PathOf("");
        var restore = await checkpoint.Run(cancel);
        if (run.RestoreNote is { } note) folder.AddToLog([note]);
        var secrets = await staging.Secrets(assignment, cancel);
        folder.Secrets = [.. secrets.Values];
        if (secrets.Count > 0) LogPipe.MarkSecrets(folder.Path);

        string? ValueOf(string name) => reserved.Placeholders.GetValueOrDefault(name)
            ?? (name == "checkpoint" ? volumes.Checkpoint : volumes.PathOf(name))
            ?? Value(name, run, input);
        string Expand(string text) => Placeholders.Expand(text, ValueOf);
        var command = run.Template.Command.Select(Expand).ToList();
        if (run.Template.Script is { } script) command.Add(folder.WriteScript(script));
        if (!run.IsSetupOnly) command = BatchScript.Wrap(command, folder);
        command.AddRange(await ResumeArgs(volumes, restore, ValueOf).WaitAsync(cancel));
        var asks = run.Template.Workdir is { } folderAsked ? Expand(folderAsked) : null;
        var variables = TaskVariables.Make(
            assignment, node, folder, restore, devices.Variables(assignment), Expand, input, limits,
            seesAllGpus: Images is not null);
        volumes.AddTo(variables, run.Template);
        if (!IsContained) DriverFolders.AddTo(variables, devices.LibraryFolders);

        var draft = new WorkloadDraft(command, variables, input, reserved.User)
        {
            HasMounts = async () => IsContained || await MayMount(),
        };
        await hooks.Prepare(draft, cancel);
        List<string> shared = [.. draft.SharedFolders, .. volumes.Paths(areWritable: true)];
        var mounts = IsContained ? null : await WithoutOtherTeams(
            ReadOnlyMounts.Of([.. toProtect, .. draft.ProtectedFolders], [.. shared, folder.Shared ?? folder.Home]),
            [.. shared, .. draft.ProtectedFolders, folder.Home, folder.Shared ?? folder.Home]);
        List<MappedFolder> mapped = TaskMounts.CheckpointOf(run.Template, folder) is { } saves ? [saves] : [];
        if (run.Template.Image is not null && folder.View.Mounted.Count > 0)
        {
            var own = TaskMounts.Of(folder, null, draft.SharedFolders, draft.ReadOnlyFolders);
            mapped.AddRange(TaskMounts.OfView(folder, own));
            asks = asks is null ? null : folder.AsSeen(asks);
        }

        foreach (var name in folder.View.Home is null ? [] : variables.Keys.ToList())
        {
            variables[name] = folder.AsSeen(variables[name]);
        }

        List<string> words = [.. draft.Wrappers.Concat(draft.Command).Select(folder.AsSeen)];
        return new Workload(assignment, folder, words, asks, variables, secrets, input)
        {
            User = reserved.User,
            Image = run.Template.Image is { } image ? Expand(image) : null,
            MappedFolders = mapped,
            ReadOnlyMounts = mounts,
            SharedFolders = shared,
            ReadOnlyFolders = [.. volumes.Paths(areWritable: false), .. draft.ReadOnlyFolders],
        };
    }

    /// <summary>Does all the work of a set-up attempt whose task has no environment.</summary>
    /// <returns>Whether it has brought the task's image.</returns>
    public async Task<bool> FetchOnly(CancellationToken cancel)
    {
        var (run, reserved) = (assignment.Run, await hooks.Reserve(cancel));
        await StageInputs(reserved, cancel);
        if (Images is null || run.Template.Image is not { } image || !run.Template.PullsImage()) return false;
        var volumes = await TaskVolumes.Open(nodeVolumes, run, reserved.User, cancel);
        await Images.Get(assignment, Placeholders.Expand(image, volumes.PathOf), cancel);
        return true;
    }

    /// <summary>Only restored files count, not those that came with the job. A volume counts as it is.</summary>
    private async Task<List<string>> ResumeArgs(TaskVolumes volumes, string? restored, Func<string, string?> valueOf)
    {
        var (task, source) = (assignment.Run.Template, volumes.Checkpoint ?? restored);
        if (task.ResumeArgs is null || source is null || assignment.Run.IsSetupOnly) return [];
        string[] roots = [.. folder.OfTask, .. volumes.Paths(areWritable: true)];
        var path = volumes.Checkpoint ?? TaskMounts.CheckpointOf(task, folder)?.Target ?? folder.Checkpoint;
        var (words, remark) = await Task.Run(() => new ResumeArguments(task, source, roots, path).Fill(valueOf));
        folder.AddToLog([folder.AsSeen(remark)]);
        return words;
    }

    /// <summary>A process sees all volumes of its node, so those that it does not name get mounts too.</summary>
    /// <exception cref="PreparationException">A named one can be neither mounted nor left to its modes.</exception>
    private async Task<List<string>> VolumesToProtect(TaskVolumes named, TeamUser? user, CancellationToken cancel)
    {
        if (IsContained || nodeVolumes.All(volume => volume.IsWritable)) return [];
        if (await MayMount())
        {
            var others = nodeVolumes.Except(named.All).Where(volume => !volume.IsWritable);
            return [.. named.Paths(areWritable: false), .. await readOnlyVolumes.Answering(others)];
        }

        foreach (var volume in named.All.Where(volume => !volume.IsWritable))
        {
            await readOnlyVolumes.RequireUnwritable(volume, user, cancel);
        }

        return [];
    }

    /// <summary>Hides from a process the volumes that its team may not use, as a container would.</summary>
    private async Task<ReadOnlyMounts?> WithoutOtherTeams(ReadOnlyMounts? mounts, IEnumerable<string> needed)
    {
        var isOpen = nodeVolumes.ToLookup(volume => volume.IsOpenTo(assignment.Run.Tenant));
        if (!isOpen.Contains(false) || !await MayMount()) return mounts;
        var (foreign, own) = (readOnlyVolumes.Answering(isOpen[false]), readOnlyVolumes.Answering(isOpen[true]));
        return ReadOnlyMounts.Hiding(mounts, await foreign, [.. needed, .. await own]);
    }

    private Task StageInputs(Reservation reserved, CancellationToken cancel) =>
        inputs.Stage(staging, isReadOnly: staging.IsMounted || reserved.User is not null, cancel);

    private string? Value(string name, RunSpec run, string? input)
    {
        // A build belongs to no single task, and runs no command that could read these.
        if (run.IsSetupOnly) return "";
        if (name.StartsWith("results.", StringComparison.Ordinal))
        {
            var step = name["results.".Length..];
            return run.Template.ReadsMaps?.Contains(step) == true
                ? MapStaging.ResultsOf(step, folder)
                : ResultsFile.Write(step, run, folder);
        }

        if (name == "input") return input ?? throw new PreparationException("'${input}' is used, but the task has no input.");
        if (name.StartsWith("inputs.", StringComparison.Ordinal)) return inputs.PathOf(name["inputs.".Length..]);
        if (name == "key") return run.Input?.Key;
        if (name == "index") return Placeholders.IndexOf(run);
        if (name == "checkpoint") return folder.Checkpoint;
        if (name.StartsWith("grid.", StringComparison.Ordinal)) return run.Grid?.GetValueOrDefault(name["grid.".Length..]);
        if (!name.StartsWith("outputs.", StringComparison.Ordinal)) return null;
        var group = name["outputs.".Length..];
        return !run.Upstream.IsDefaultOrEmpty && run.Upstream.Any(u => u.Group == group) ? Staging.GroupFolder(group, folder) : null;
    }
}
