using Lepton.Agent.Containers;
using Lepton.Agent.Gangs;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>Makes an assignment ready to run: folders, staged files, placeholders filled in, environment.</summary>
internal sealed class Preparation(AttemptTools tools)
{
    /// <exception cref="PreparationException">It cannot run as asked; the message is for the user.</exception>
    public async Task<Launch> Prepare(Assignment assignment, AttemptFolder folder, CancellationToken cancel)
    {
        var run = assignment.Run;
        if (run.Template.Command.IsDefaultOrEmpty) throw new PreparationException("The task has no command.");
        if (GangVariables.Of(assignment) is { IsFirst: true, Port: > 0 } gang && !GangPorts.IsFree(gang.Port))
            throw new PreparationException($"Somebody else listens on port {gang.Port}, where the gang was to meet.") { MayWorkLater = true };
        var staging = new Staging(tools.Data, tools.Node.Region) { Home = assignment.Attempt.Task.Owner };
        if (run.Template.Files is { } files) await staging.Files(files, folder, tools.BroughtFiles, cancel);
        await staging.Upstream(run, folder, cancel);
        var input = run.Input is { } asked ? await staging.Input(asked, folder, cancel) : null;
        var restore = run.RestoreFrom is { } reference ? await staging.Checkpoint(reference, folder, cancel) : null;

        var secrets = await staging.Secrets(assignment, cancel);
        if (secrets.Count > 0) LogPipe.MarkSecrets(folder.Path);
        if (run.Template.Image is { } image) await Engine(image).Fetch(image, cancel);
        string Expand(string text) => Placeholders.Expand(text, name => Value(name, run, folder, input));
        var command = run.Template.Command.Select(Expand).ToList();
        if (run.Template.Script is { } script) command.Add(folder.WriteScript(script));
        var asks = run.Template.Workdir is { } folderAsked ? Expand(folderAsked) : null;
        var variables = TaskVariables.Make(assignment, tools.Node, folder, restore, tools.Devices.Variables(assignment), Expand, input);
        var grace = LeaseGrace(run.Template.Grace);
        if (run.Template.Image is null)
        {
            foreach (var (name, value) in secrets) variables[name] = value;
            var work = WorkFolder(asks, folder);
            return new Launch(assignment.Attempt, folder.Path, work, InGroup(command, assignment), variables, grace)
            {
                Secrets = secrets.Values,
            };
        }

        var wrapped = Engine(run.Template.Image).Wrap(assignment, folder, command, asks ?? folder.Work, variables, input, tools.Devices.ForContainer(assignment), secrets.Keys);
        var client = ClientVariables.Make();
        foreach (var (name, value) in secrets)
        {
            if (!client.TryAdd(name, value)) throw new PreparationException($"The secret cannot be given to a container as '{name}': the container engine reads that variable itself. Maybe choose another name.");
        }

        client[ProcessIdentity.Marker] = assignment.Attempt.ToString();
        return new Launch(assignment.Attempt, folder.Path, folder.Work, wrapped, client, grace)
        {
            IsClient = true,
            Secrets = secrets.Values,
        };
    }

    private ContainerEngine Engine(string image) => tools.Containers
        ?? throw new PreparationException($"The task runs in the image '{image}', and this agent runs no containers. Maybe it was restarted without --containers.");

    private IReadOnlyList<string> InGroup(IReadOnlyList<string> command, Assignment assignment)
    {
        if (tools.Cgroups is not { } groups)
        {
            return assignment.Run.Template.Demand.Isolation.HasFlag(IsolationAbilities.Cgroup)
                ? throw new PreparationException("The task asks for a control group, and this agent has none to give. Maybe its group is no longer delegated to it.")
                : command;
        }
        try
        {
            return groups.Make(assignment.Attempt, assignment.Run.Template.Demand.Capacity).Wrap(command);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Said to be enforced: then it is not run without.
            throw new PreparationException($"The control group of the task cannot be made: {refused.Message}. Maybe the agent's group is no longer delegated to it.", refused);
        }
    }

    private static string? Value(string name, RunSpec run, AttemptFolder folder, string? input)
    {
        if (name == "input") return input ?? throw new PreparationException("'${input}' is used, but the task has no input.");
        if (name == "index") return TaskVariables.IndexOf(run);
        if (name == "checkpoint") return folder.Checkpoint;
        if (name.StartsWith("grid.", StringComparison.Ordinal)) return run.Grid?.GetValueOrDefault(name["grid.".Length..]);
        if (!name.StartsWith("outputs.", StringComparison.Ordinal)) return null;
        var group = name["outputs.".Length..];
        return !run.Upstream.IsDefaultOrEmpty && run.Upstream.Any(u => u.Group == group) ? Staging.GroupFolder(group, folder) : null;
    }

    private static string WorkFolder(string? asked, AttemptFolder folder)
    {
        if (asked is null) return folder.Work;
        var path = Path.GetFullPath(Path.Combine(folder.Work, asked));
        return Directory.Exists(path)
            ? path
            : throw new PreparationException($"The working folder '{path}' does not exist on this machine. Maybe leave 'workdir' out: the task then gets an empty one.");
    }

    /// <summary>
    /// What a task gets between SIGTERM and SIGKILL when the lease runs out: its grace, but not more than a third of the lease,
    /// or it would be asked to stop between two heartbeats.
    /// </summary>
    private TimeSpan LeaseGrace(TimeSpan asked)
    {
        var third = ((tools.Deadline.Until ?? tools.Clock.GetUtcNow()) - tools.Clock.GetUtcNow()) / 3;
        if (third < TimeSpan.Zero) third = TimeSpan.Zero;
        return asked < third ? asked : third;
    }
}
