using Lepton.Agent.Attempts;
using Lepton.Agent.Keeping;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Containers;

/// <summary>Asks a container's command to end. The processes that save are asked first, if the agent may.</summary>
internal sealed class ContainerStop(
    AttemptContainer container, IAttemptProcess client, Assignment assignment, AttemptFolder folder)
{
    private FirstSignal? _first;

    /// <inheritdoc cref="FirstSignal.HasSaved"/>
    public bool HasSaved => _first is { HasSaved: true };

    public Task<bool> Ask() => Task.Run(async () =>
    {
        var (task, tree) = (assignment.Run.Template, new ProcessTree(client.Identity, assignment.Attempt.ToString()));
        List<ProcStat> inside = [.. tree.Contained().Select(pid => ProcStat.Read(pid)).OfType<ProcStat>()];
        if (inside.Count == 0 && task.StopSignal is { } own) return await container.AskedToStop(own);
        var requeueFile = task.MaxRequeues > 0 ? Path.Combine(folder.Work, FirstSignal.RequeueName) : null;
        _first = new FirstSignal(task.StopSignal, requeueFile);
        if (_first.Send(inside) is { } saved) await saved;
        var processes = tree.Pids().Select(pid => ProcStat.Read(pid));
        var launchers = Torchrun.Among(processes.OfType<ProcStat>()).Where(launcher => Native.Kill(launcher.Pid, 0));
        await Task.WhenAll(launchers.Select(launcher => launcher.Stop(new StopSignal())));
        return await container.AskedToStop();
    });
}
