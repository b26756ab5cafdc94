using System.Globalization;
using Lepton.Agent.Checkpoints;
using Lepton.Agent.Environments;
using Lepton.Agent.Gangs;
using Lepton.Agent.Keeping;
using Lepton.Agent.Maps;
using Lepton.Agent.Runners;
using Lepton.Agent.Teams;
using Lepton.Agent.Volumes;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Makes an assignment ready to run: folders, staged files, placeholders filled in, environment.</summary>
internal sealed class Preparation(AttemptTools tools, AttemptInputs inputs)
{
    /// <summary>The port of a replica; null: the attempt is none.</summary>
    public int? Port { get; init; }

    /// <summary>Null unless the attempt is a worker of a map.</summary>
    public MapWorker? Worker { get; init; }

    /// <exception cref="PreparationException">It cannot run as asked; the message is for the user.</exception>
    public async Task<Workload> Prepare(Assignment assignment, AttemptFolder folder, CancellationToken cancel)
    {
        var run = assignment.Run;
        if (run.Template is { Command.IsDefaultOrEmpty: true, UsesEntryPoint: false })
            throw new PreparationException("The task has no command.");
        if (GangVariables.Of(assignment) is { IsFirst: true, Port: > 0 } gang && !GangPorts.IsFree(gang.Port))
            throw new PreparationException($"Somebody else listens on port {gang.Port}, where the gang was to meet.") { MayWorkLater = true };
        var user = await tools.Teams.Enter(assignment);
        var volumes = await TaskVolumes.Open(tools.Volumes, run, user, cancel);
        var staging = StagingOf(assignment);
        await inputs.Stage(staging, isReadOnly: staging.IsMounted || user is not null, cancel);
        if (run.Template.Files is { } files) await staging.Files(files, folder, cancel);
        await staging.Upstream(run, folder, cancel);
        SingleOutputs.Link(run, folder);
        var maps = new MapStaging(tools, assignment, folder, staging);
        await maps.FetchResults(cancel);
        var input = run.Input is { Version: null } asked
            ? await staging.Input(asked, folder, cancel)
            : run.IsSetupOnly ? null : inputs.PathOf("");
        var restore = run.RestoreFrom is { } reference ? await staging.Checkpoint(reference, folder, cancel) : null;

        var earlier = EarlierResults.Read(assignment, folder, tools.Node.Region);
        if (!earlier.Outputs.IsEmpty) await earlier.Bring(tools, assignment, folder, cancel);
        if (run.RestoreNote is { } note) folder.AddToLog([note]);
        var secrets = await staging.Secrets(assignment, cancel);
        folder.Secrets = [.. secrets.Values];
        if (secrets.Count > 0) LogPipe.MarkSecrets(folder.Path);
        var port = Port?.ToString(CultureInfo.InvariantCulture);
        string Expand(string text) => Placeholders.Expand(
            text,
            name => name == "port" && port is not null ? port
                : name == "checkpoint" && volumes.Checkpoint is { } onVolume ? onVolume
                : volumes.PathOf(name) ?? Value(name, run, folder, input));
        var command = run.Template.Command.Select(Expand).ToList();
        if (run.Template.Script is { } script) command.Add(folder.WriteScript(script));
        if (!run.IsSetupOnly) command = BatchScript.Wrap(command, folder);
        var asks = run.Template.Workdir is { } folderAsked ? Expand(folderAsked) : null;
        var variables = TaskVariables.Make(
            assignment, tools.Node, folder, restore, tools.Devices.Variables(assignment), Expand, input, tools.Limits);
        volumes.AddTo(variables, run.Template);
        var (cache, environment) = tools.Environments.Enter(assignment, user);
        variables["LEPTON_CACHE_DIR"] = cache;
        if (!run.IsSetupOnly) inputs.AddVariables(variables);
        if (port is not null) variables["LEPTON_PORT"] = port;
        if (port is not null) variables.TryAdd("PORT", port);
        if (run.Template.Replica is { Service: var service })
        {
            variables["LEPTON_ROOT_PATH"] = $"/services/{run.Tenant}/{service}";
        }

        if (Worker is not null)
        {
            var items = input ?? inputs.PathOf(MapSpec.FileInput);
            command = await Worker.Prepare(maps, items, command, variables, cancel);
        }

        if (environment is not null)
        {
            var hasOwnHome = user is null && run.Template.Image is null;
            command = SetupCommand.Wrap(run, command, environment, hasOwnHome, tools.Devices.CudaVersion, variables);
        }

        if (user is not null) GiveTo(user, run.Template, folder, variables);
        string[] kept = environment is null ? [cache] : [cache, environment.Home];
        string[] pipes = Worker is null ? [] : [Worker.Folder];
        return new Workload(assignment, folder, command, asks, variables, secrets, input)
        {
            User = user,
            SharedFolders = [.. kept, .. volumes.Paths(areWritable: true)],
            ReadOnlyFolders = [.. volumes.Paths(areWritable: false), .. pipes],
        };
    }

    /// <summary>Does all the work of a set-up attempt whose task has no environment.</summary>
    public async Task FetchOnly(Assignment assignment, CancellationToken cancel)
    {
        var (user, staging) = (await tools.Teams.Enter(assignment), StagingOf(assignment));
        await inputs.Stage(staging, isReadOnly: staging.IsMounted || user is not null, cancel);
    }

    private Staging StagingOf(Assignment assignment) => new(tools, assignment.Run.Tenant)
    {
        Home = assignment.Attempt.Task.Owner,
        IsMounted = assignment.Run.Template.Image is not null,
    };

    private static void GiveTo(
        TeamUser user, TaskTemplate template, AttemptFolder folder, SortedDictionary<string, string> variables)
    {
        TeamFolders.HandOver(folder, user);
        foreach (var (name, value) in new[] { ("USER", user.Name), ("LOGNAME", user.Name), ("HOME", user.Home) })
        {
            // A container sees no home folder of the machine.
            if (template.Env.ContainsKey(name)) continue;
            variables[name] = name == "HOME" && template.Image is not null ? folder.Work : value;
        }
    }

    private string? Value(string name, RunSpec run, AttemptFolder folder, string? input)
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
        if (name == "index") return TaskVariables.IndexOf(run);
        if (name == "checkpoint") return folder.Checkpoint;
        if (name.StartsWith("grid.", StringComparison.Ordinal)) return run.Grid?.GetValueOrDefault(name["grid.".Length..]);
        if (!name.StartsWith("outputs.", StringComparison.Ordinal)) return null;
        var group = name["outputs.".Length..];
        return !run.Upstream.IsDefaultOrEmpty && run.Upstream.Any(u => u.Group == group) ? Staging.GroupFolder(group, folder) : null;
    }
}
