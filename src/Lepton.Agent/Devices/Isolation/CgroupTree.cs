using System.Globalization;
using Lepton.Agent.Processes;
using Lepton.Model;

namespace Lepton.Agent.Devices.Isolation;

/// <summary>A delegated part of the cgroup v2 tree, with one group for each attempt.</summary>
/// <remarks>
/// Groups keep their names across agents, so an adopted attempt is found again. Each limit is read back, as the kernel
/// may not have taken it.
/// </remarks>
internal sealed record CgroupTree
{
    public const string Root = "/sys/fs/cgroup";

    private const string Leaf = "lepton-agent";
    private const string Attempts = "lepton-attempts";
    private const long PeriodMicroseconds = 100_000;

    private readonly string _attempts;

    private CgroupTree(string attempts) => _attempts = attempts;

    /// <summary>The agent has a low OOM score, which tasks must not inherit.</summary>
    public bool ResetsOomScore { get; init; }

    private bool LimitsThreads { get; init; }

    /// <summary>Returns the folder of the agent's own group, or why the machine can enforce no limits.</summary>
    /// <param name="root">Where the version 2 tree is mounted.</param>
    /// <param name="own">Text of <c>/proc/self/cgroup</c>.</param>
    public static (string? Group, string Why) Find(string root, string own)
    {
        var controllers = ReadOrNull(Path.Combine(root, "cgroup.controllers"));
        if (controllers is null) return (null, $"{root} is not a cgroup version 2 tree");
        if (Missing(controllers) is { } absent) return (null, $"the controller '{absent}' is not in the version 2 tree of this machine");
        var line = own.Split('\n').FirstOrDefault(l => l.StartsWith("0::", StringComparison.Ordinal));
        if (line is null) return (null, "this process is in no version 2 group");
        var group = Path.Combine(root, line[3..].Trim().TrimStart('/'));
        if (Path.GetFileName(group) == Leaf) group = Path.GetDirectoryName(group)!;        // a former agent in this very group moved its successor along
        return (group, "");
    }

    /// <summary>Takes the agent's own group, or says why that fails.</summary>
    public static (CgroupTree? Tree, string Why) Open(string root, string own)
    {
        var (group, why) = Find(root, own);
        try
        {
            return (group is null ? null : Take(group, Leaf), why);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return (null, $"{group} is not delegated to this agent: {refused.Message}");
        }
    }

    /// <summary>Moves the group's processes into a leaf, as a group that hands controllers down holds none.</summary>
    /// <exception cref="IOException">The group is not delegated.</exception>
    public static CgroupTree Take(string group, string leafName)
    {
        var controllers = ReadOrNull(Path.Combine(group, "cgroup.controllers")) ?? "";
        if (Missing(controllers) is { } kept) throw new IOException($"the controller '{kept}' is missing in {group}");
        var hasPids = controllers.Split().Contains("pids");
        var tree = new CgroupTree(Path.Combine(group, Attempts)) { LimitsThreads = hasPids };
        var wanted = tree.LimitsThreads ? "+cpu +memory +pids" : "+cpu +memory";
        new AttemptCgroup(group).MoveTo(new(Directory.CreateDirectory(Path.Combine(group, leafName)).FullName));
        File.WriteAllText(Path.Combine(group, "cgroup.subtree_control"), wanted);
        CreateReadable(tree._attempts);
        File.WriteAllText(Path.Combine(tree._attempts, "cgroup.subtree_control"), wanted);
        return tree;
    }

    /// <summary>The group of an attempt, made now or before; it holds nobody until a process writes itself in.</summary>
    public AttemptCgroup Of(AttemptId attempt) =>
        new(Path.Combine(_attempts, Name(attempt.ToString()))) { ResetsOomScore = ResetsOomScore };

    /// <summary>Limits the memory of all attempts together.</summary>
    public void LimitAll(long bytes) => Set(new(_attempts), "memory.max", bytes.ToString(CultureInfo.InvariantCulture));

    /// <summary>Makes the group and sets its limits.</summary>
    /// <exception cref="IOException">The kernel does not take a limit: what is asked for cannot be enforced.</exception>
    public AttemptCgroup Make(AttemptId attempt, Capacity limits)
    {
        var group = Of(attempt);
        if (!Directory.Exists(_attempts)) throw new IOException($"{_attempts} is gone");
        CreateReadable(group.Path);
        Set(group, "memory.max", limits.MemoryBytes.ToString(CultureInfo.InvariantCulture));
        Set(group, "cpu.max", string.Create(CultureInfo.InvariantCulture, $"{Math.Max(1000, limits.MilliCpu * PeriodMicroseconds / 1000)} {PeriodMicroseconds}"));
        Set(group, "memory.oom.group", "1");
        if (LimitsThreads) Set(group, "pids.max", $"{ThreadLimit.Of(limits.MemoryBytes)}");
        // Memory and swap are limited apart, and swap is not limited by itself: the file is there where the kernel counts swap.
        if (File.Exists(Path.Combine(group.Path, "memory.swap.max"))) Set(group, "memory.swap.max", "0");
        return group;
    }

    /// <summary>Runtimes read their own limits, also as another user while the agent creates files privately.</summary>
    private static void CreateReadable(string group)
    {
        Directory.CreateDirectory(group);
        if (OperatingSystem.IsLinux()) File.SetUnixFileMode(group, (UnixFileMode)0b111_101_101);
    }

    private static void Set(AttemptCgroup group, string file, string value)
    {
        var path = Path.Combine(group.Path, file);
        File.WriteAllText(path, value);
        var taken = File.ReadAllText(path).Trim();
        if (file == "memory.max" && long.TryParse(taken, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) && bytes > 0) return;    // rounded down to whole pages
        if (taken != value) throw new IOException($"{path} says '{taken}' after '{value}' was written");
    }

    private static string? Missing(string controllers)
    {
        var there = controllers.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
        return Array.Find(["memory", "cpu"], c => !there.Contains(c));
    }

    public static string? ReadOrNull(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception absent) when (absent is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public static string Name(string text) =>
        string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' ? c : '_'));
}
