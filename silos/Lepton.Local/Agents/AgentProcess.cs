using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Lepton.Linux;
using Lepton.Local.Regions;

namespace Lepton.Local.Agents;

/// <summary>One real agent process of a region, a node of its own. Its output goes to <c>agent.log</c> in its folder.</summary>
public sealed class AgentProcess : IDisposable
{
    private const int RefusedOptions = 2;

    /// <summary>Lines at the end of a log among which an error is that of the end: the agent's usage follows its errors.</summary>
    private const int LastWords = 40;

    /// <summary>Memory that each local agent offers; a share of what a small machine has.</summary>
    public const string OfferedMemory = "4GiB";

    /// <summary>One in so many bytes of the disk.</summary>
    private const int KeptPart = 20;

    private const long KeptAtMost = 1L << 30;

    /// <summary>The agent refuses a smaller size.</summary>
    private const long KeptAtLeast = 1L << 20;

    private readonly Process _process;

    private AgentProcess(Process process, AgentPlan plan)
    {
        _process = process;
        Plan = plan;
    }

    public AgentPlan Plan { get; }

    public int Pid => _process.Id;

    /// <summary>The words that start the agent's program.</summary>
    internal static string[] Command =>
        [.. DotnetProgram.Command(Path.Combine(AppContext.BaseDirectory, "agent", "Lepton.Agent.dll"))];

    /// <param name="plan">Which node it is.</param>
    /// <param name="cpus">What it offers.</param>
    /// <param name="memory">What it offers.</param>
    /// <param name="devices">What it offers.</param>
    /// <param name="labels">Of the node.</param>
    /// <param name="taints">Of the node.</param>
    /// <param name="invitation">To reach its region as from another machine; null: as one of its own.</param>
    public static AgentProcess Start(
        AgentPlan plan,
        int cpus,
        string memory = OfferedMemory,
        string devices = "none",
        IReadOnlyList<string>? labels = null,
        IReadOnlyList<string>? taints = null,
        string? invitation = null) => Start(plan, cpus, memory, devices, labels, taints, invitation, []);

    /// <param name="more">Further arguments of the agent.</param>
    internal static AgentProcess Start(
        AgentPlan plan, int cpus, string memory, string devices, IReadOnlyList<string>? labels,
        IReadOnlyList<string>? taints, string? invitation, IReadOnlyList<string> more)
    {
        string[] region = invitation is null
            ? ["--region", plan.Region.Region.Value, "--gateway", plan.Region.Gateway, "--data", plan.Region.Http.ToString().TrimEnd('/')]
            : ["--join", invitation];
        Directory.CreateDirectory(plan.Folder);
        // The shell only opens the log and becomes the agent: no pipe of ours, so the agent outlives a kill of this process.
        var start = new ProcessStartInfo("/bin/sh") { UseShellExecute = false };
        foreach (var argument in (string[])
        [
            "-c", "log=$1; shift; exec \"$@\" </dev/null >>\"$log\" 2>&1", "sh", plan.LogFile,
            .. Command,
            .. region,
            "--name", plan.Name,
            "--state", plan.Folder,
            "--cpus", cpus.ToString(CultureInfo.InvariantCulture),
            "--memory", memory,
            "--devices", devices,
            "--address", "127.0.0.1",
            "--until-parent-exits", Environment.ProcessId.ToString(CultureInfo.InvariantCulture),
            "--keep-free", KeptFree(plan.Folder).ToString(CultureInfo.InvariantCulture),
            .. (labels ?? []).SelectMany(label => new[] { "--label", label }),
            .. (taints ?? []).SelectMany(taint => new[] { "--taint", taint }),
            .. more,
        ])
        {
            start.ArgumentList.Add(argument);
        }

        return new AgentProcess(Process.Start(start) ?? throw new InvalidOperationException($"The agent {plan.Node} did not start."), plan);
    }

    /// <summary>Tasks leave so much of the disk free: the regions of the fleet live on it too.</summary>
    private static long KeptFree(string folder) =>
        Math.Clamp(new DriveInfo(folder).TotalSize / KeptPart, KeptAtLeast, KeptAtMost);

    public Task Exited(CancellationToken cancel) => _process.WaitForExitAsync(cancel);

    /// <summary>Asks the agent to leave: its tasks end as preempted.</summary>
    public void AskToLeave() => _process.Signal(PosixSignal.SIGTERM);

    /// <summary>Waits for the end. False: the limit has passed.</summary>
    public async Task<bool> HasLeft(TimeSpan within)
    {
        using var limit = new CancellationTokenSource(within);
        try
        {
            await _process.WaitForExitAsync(limit.Token);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    public void Kill() => _process.Kill();

    /// <summary>True when it ended because of its options: starting it again would not help.</summary>
    public bool WasRefused => _process.ExitCode == RefusedOptions;

    /// <summary>Exit code and last words in the log, for a person: the last error, else the last line.</summary>
    public string Epitaph()
    {
        var last = "";
        try
        {
            var lines = File.ReadLines(Plan.LogFile).Where(l => l.Length > 0).ToList();
            last = lines.TakeLast(LastWords).LastOrDefault(l => l.StartsWith("error:", StringComparison.Ordinal)) ?? lines.LastOrDefault() ?? "";
        }
        catch (IOException)
        {
            // No log, no last words.
        }

        return string.Create(CultureInfo.InvariantCulture, $"exit code {_process.ExitCode}; {last}");
    }

    public void Dispose() => _process.Dispose();
}

/// <summary>The <c>dotnet</c> program that runs this process.</summary>
public static class DotnetHost
{
    public static string Path => DotnetProgram.Host ?? "dotnet";
}
