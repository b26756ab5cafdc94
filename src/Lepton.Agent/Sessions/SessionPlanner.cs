using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Agent.Containers;
using Lepton.Agent.Containers.Apptainer;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Environments;
using Lepton.Agent.Pods;
using Lepton.Agent.Pods.Wire;
using Lepton.Agent.Processes;
using Lepton.Agent.Transfers;
using Lepton.Links;
using Lepton.Model;

namespace Lepton.Agent.Sessions;

/// <summary>What the agent starts for a session.</summary>
/// <param name="Mark">The entry that the environment of the session's processes has, as <c>NAME=value</c>.</param>
/// <param name="User">Owns the command's terminal or pipes. It is null for the agent's user.</param>
internal sealed record SessionLaunch(
    IReadOnlyList<string> Command,
    IReadOnlyDictionary<string, string> Environment,
    string Folder,
    string Mark,
    TeamUser? User);

/// <summary>Wraps a caller's command so that it runs as the task's own command does.</summary>
internal sealed class SessionPlanner(
    Assignment assignment,
    AttemptFolder folder,
    Staging staging,
    PodSite? site,
    CgroupTree? cgroups,
    Confinement? confinement,
    TimeProvider clock)
{
    private const string Marker = "LEPTON_SESSION_ID";

    /// <summary>
    /// This shell stays the command's parent and carries the attempt's mark. So a pause finds the command, even if that
    /// clears its environment. The shell survives Ctrl-C, and prints nothing when a signal ends the command.
    /// </summary>
    private const string Parent = """trap : INT QUIT; exec 3>&2 2>/dev/null; (exec "$@" 2>&3 3>&-); exit $?""";

    private static readonly string[] s_shell = ["/bin/sh", "-c", "command -v bash >/dev/null && exec bash; exec sh"];
    private static readonly TimeSpan s_waitForContainer = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The launcher of a workspace knows its programs by their limit of file locks, which Linux ignores. All children
    /// inherit it, and unlike their variables it outlasts a new process title. Dash calls it -w, and bash -x.
    /// </summary>
    private string Mark => assignment.Run.Template.IsWorkspace()
        && SHA256.HashData(Encoding.UTF8.GetBytes($"{assignment.Attempt}")) is var hash
        && ((BinaryPrimitives.ReadUInt32BigEndian(hash) >> 2) | (1u << 30)) is var number
            ? FormattableString.Invariant($"{{ ulimit -Sw {number} || ulimit -Sx {number}; }} 2>/dev/null; ")
            : "";

    private readonly string _id = RandomNumberGenerator.GetHexString(24, lowercase: true);

    /// <param name="workload">Is null for an adopted attempt.</param>
    /// <param name="requireRunning">Throws once the attempt runs no longer.</param>
    /// <exception cref="SessionRefusedException">The setting of the task is not known, or not there.</exception>
    public async Task<SessionLaunch> Plan(
        ExecRequest asked, Workload? workload, Action requireRunning, CancellationToken cancel)
    {
        var command = asked.Command.Count > 0 ? asked.Command : s_shell;
        if (assignment.Run.Template.Setup is not null) command = SetupCommand.Enter(command);
        var own = new Dictionary<string, string> { [Marker] = _id };
        if (asked.Terminal is not null) own["TERM"] = asked.Term ?? "xterm";
        if (site is { } pods) return InPod(pods, command, own, asked);
        var image = ApptainerCall.Read(folder);
        if (assignment.Run.Template.Image is null || image is not null)
        {
            return await OfProcess(command, own, workload, image, cancel);
        }

        var container = AttemptContainer.Of(folder) ?? throw new SessionRefusedException("The task has no container.");
        // A task counts as running while its engine still makes the container.
        var since = clock.GetTimestamp();
        while (await container.Inspect() is not { IsRunning: true })
        {
            requireRunning();
            if (clock.GetElapsedTime(since) > s_waitForContainer)
            {
                throw new SessionRefusedException("The task's container does not run yet.", "Try again.");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200), cancel);
        }

        return InContainer(container, command, own, asked);
    }

    /// <param name="image">Under Apptainer, a session gets another container with the same image and mounts.</param>
    private async Task<SessionLaunch> OfProcess(
        IReadOnlyList<string> command, Dictionary<string, string> own, Workload? workload, ApptainerCall? image,
        CancellationToken cancel)
    {
        var setting = (workload is null ? TaskSetting.Read(folder) : TaskSetting.Of(workload))
            ?? throw new SessionRefusedException(
                $"The agent that started {assignment.Attempt.Task} left no record of its variables and its user.",
                "Tasks that start from now on have one.");
        var all = new Dictionary<string, string>(setting.Variables, StringComparer.Ordinal);
        foreach (var (name, value) in (workload?.Secrets ?? await Secrets(cancel)).Concat(own)) all[name] = value;

        (IReadOnlyDictionary<string, string> variables, var start) = (all, setting.WorkFolder);
        if (image is not null)
        {
            (command, variables, start) = (image.Wrap(command), ApptainerEngine.EnvironmentOf(image.Program, all), "/");
        }

        command = ["/bin/sh", "-c", Mark + Parent, "lepton", .. command];
        var seen = folder.AsSeen(start);
        if (setting.User is { } user)
        {
            (command, variables) = user.Launch(command, variables, seen);
            start = seen = "/";
        }

        if (image is null) command = MountNamespace.Wrap(folder, command, seen, setting.ReadOnlyMounts);
        if (cgroups?.Of(assignment.Attempt) is { Exists: true } group) command = group.Wrap(command);
        command = confinement?.Wrap(assignment, command) ?? command;
        return new SessionLaunch(command, variables, start, $"{Marker}={_id}", setting.User);
    }

    /// <summary>The pod's guard starts the command as it has started the task's own.</summary>
    private SessionLaunch InPod(
        PodSite pods, IReadOnlyList<string> command, Dictionary<string, string> own, ExecRequest asked)
    {
        var streams = asked.Terminal is null ? GuardWords.Pipes : GuardWords.Terminal;
        string[] client = [pods.Guard, GuardWords.Enter, streams, .. own.Select(v => $"{v.Key}={v.Value}"), "--"];
        return new SessionLaunch(
            [.. client, .. command], own, AttemptPod.ControlOf(folder), $"{Marker}={_id}", null);
    }

    /// <summary>The engine gives the command the variables, folder, user and devices of the container.</summary>
    private SessionLaunch InContainer(
        AttemptContainer container, IReadOnlyList<string> command, Dictionary<string, string> own, ExecRequest asked)
    {
        List<string> client = [container.Program, "exec"];
        if (asked.HasInput) client.Add("--interactive");
        if (asked.Terminal is not null) client.Add("--tty");
        // The usual keys to detach are Ctrl-P Ctrl-Q, which shells need. Docker cannot do without any.
        client.Add("--detach-keys=" + (container.Kind == EngineKind.Podman ? "" : "ctrl-^,ctrl-],ctrl-^,ctrl-]"));
        client.AddRange(own.Select(variable => $"--env={variable.Key}={variable.Value}"));
        return new SessionLaunch(
            [.. client, container.Name, .. command], ClientVariables.Make(), "/", $"{Marker}={_id}", null);
    }

    private async Task<IReadOnlyDictionary<string, string>> Secrets(CancellationToken cancel)
    {
        try
        {
            return await staging.Secrets(assignment, cancel);
        }
        catch (PreparationException missing)
        {
            throw new SessionRefusedException(missing.Message);
        }
    }
}
