using Lepton.Agent.Devices;
using Lepton.Agent.Devices.Isolation;
using Lepton.Agent.Options;
using Lepton.Agent.Processes;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Services;

/// <summary>Sets up what the kernel can enforce for this agent's process tasks.</summary>
/// <remarks>
/// Root gets a scope from systemd. Any other agent uses its own cgroup, if that is delegated to it. The right to write
/// there proves nothing: root always has it, and so has a user in a terminal's cgroup.
/// </remarks>
internal sealed partial class MachineLimits(AgentOptions options, ILogger log) : IDisposable
{
    private const string OomScore = "-900";

    private TaskScope? _scope;
    private MemoryReserve _memory;

    public CgroupTree? Cgroups { get; private set; }

    /// <summary>The cgroup of the keeper; null: it stays in the agent's.</summary>
    public AttemptCgroup? KeeperGroup { get; private set; }

    public Capacity Capacity { get; private set; } = options.Capacity;

    public async Task Open()
    {
        if (options.Pods is not null) return;
        var text = CgroupTree.ReadOrNull("/proc/self/cgroup") ?? "";
        var (own, why) = CgroupTree.Find(CgroupTree.Root, text);
        if (own is not null)
        {
            var unit = OwnUnit.Of(own[CgroupTree.Root.Length..]);
            if (Systemd.Runs && Environment.IsPrivilegedProcess) why = await OpenScope(unit);
            else if (await IsDelegated(own, unit)) (Cgroups, why) = CgroupTree.Open(CgroupTree.Root, text);
            else why = $"{own} is not delegated to this agent. Run it as root under systemd, or with Delegate=yes";
        }

        if (Cgroups is null) DeviceEvents.NoCgroups(log, why);
    }

    /// <summary>Returns null outside a scope.</summary>
    public async Task<Confinement?> Confinement(Func<DevicePicture> devices, Func<bool> showsIndexes)
    {
        if (_scope is null) return null;
        var shared = new SharedMemory($"/run/{_scope.Name}");
        var (noFilter, noMounts) = (DeviceFilter.Probe(), await shared.Probe());
        if (noFilter is not null) NotEnforced(log, "can open all devices", noFilter);
        if (noMounts is not null) NotEnforced(log, "share the machine's /dev/shm", noMounts);
        var rules = new DeviceRules("/proc", DeviceNumber.Of);
        return new Confinement(noMounts is null ? shared : null, (attempt, granted) =>
        {
            if (noFilter is null) DeviceFilter.Attach(Cgroups!.Of(attempt).Path, rules.For(devices(), granted));
        })
        {
            ShowsIndexes = showsIndexes,
            HidesOtherGpus = own => noFilter is null && rules.For(devices(), own).Contains(DeviceRules.DenyGpus),
        };
    }

    /// <summary>Starts the scope again whenever somebody has stopped it.</summary>
    public async Task Watch(CancellationToken cancel)
    {
        while (_scope is not null)
        {
            await _scope.Lost(cancel);
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
            await Prepare(_scope);
        }
    }

    public void Dispose() => _scope?.Dispose();

    /// <summary>Without systemd nobody records a delegation, so only a terminal's cgroup is left alone.</summary>
    private static async Task<bool> IsDelegated(string own, OwnUnit? unit) => Systemd.Runs
        ? unit is null || await Systemd.Show(unit.Name, "Delegate", unit.IsOfUser) == "yes"
        : own == CgroupTree.Root || Console.IsInputRedirected;

    private async Task<string> OpenScope(OwnUnit? unit)
    {
        var given = options.IsMemoryGiven ? Capacity.MemoryBytes : (long?)null;
        _memory = MemoryReserve.Of(MachineMemory.Bytes(), given, MemoryReserve.HasOfferedAll(options.StateFolder));
        _scope = new TaskScope(options.StateFolder, unit);
        try
        {
            Cgroups = await Prepare(_scope) with { ResetsOomScore = LowerOomScore() };
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            _scope.Dispose();
            _scope = null;
            return refused.Message;
        }

        Capacity = Capacity with { MemoryBytes = _memory.Offered };
        if (_memory.Offered > _memory.Limit) OffersReserve(log, _memory.Limit >> 20);
        return "";
    }

    private async Task<CgroupTree> Prepare(TaskScope scope)
    {
        var group = await scope.Open();
        var tree = CgroupTree.Take(group, TaskScope.Leaf);
        tree.LimitAll(_memory.Limit);
        KeeperGroup = new AttemptCgroup(Path.Combine(group, TaskScope.Leaf));
        return tree;
    }

    /// <summary>The keeper inherits the score. Root in a container may not lower it.</summary>
    private static bool LowerOomScore()
    {
        try
        {
            File.WriteAllText("/proc/self/oom_score_adj", OomScore);
            return true;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    [LoggerMessage(500, LogLevel.Warning, "Process tasks {What}: {Why}")]
    private static partial void NotEnforced(ILogger log, string what, string why);

    [LoggerMessage(
        501, LogLevel.Warning,
        "This node offers all of its memory, as it did before. To keep a reserve for the system, "
        + "give the agent --memory {Mebibytes}MiB. Process tasks cannot use more than that together")]
    private static partial void OffersReserve(ILogger log, long mebibytes);
}
