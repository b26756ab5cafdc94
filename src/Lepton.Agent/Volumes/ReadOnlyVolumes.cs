using System.Diagnostics;
using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Volumes;

/// <summary>Enforces <c>ro</c> for tasks that run as plain processes. Thread-safe.</summary>
internal sealed class ReadOnlyVolumes
{
    /// <summary>A search of a large volume is slow, so its result is used for this many times its duration.</summary>
    private const int ValidPerDuration = 20;

    private static readonly TimeSpan s_searchLimit = TimeSpan.FromHours(1), s_answerLimit = TimeSpan.FromSeconds(2);

    private static readonly string[] s_firstWritable =
    [
        "!", "-type", "l", "-writable", "-print", "-quit",
        "-o", "-type", "d", "(", "!", "-readable", "-o", "!", "-executable", ")", "-prune",
    ];

    private readonly Dictionary<(string Path, uint? User), Task<Search>> _searches = [];
    private readonly Dictionary<string, Task<bool>> _probes = [];

    /// <summary>For an agent that cannot mount. Returns once it is known that the user cannot write there.</summary>
    /// <param name="user">Null stands for the agent's user.</param>
    /// <exception cref="PreparationException">The task could write to the volume.</exception>
    public async Task RequireUnwritable(Volume volume, TeamUser? user, CancellationToken cancel)
    {
        var key = (volume.Path, user?.Id);
        Task<Search>? search;
        lock (_searches)
        {
            if (!_searches.TryGetValue(key, out search) || IsOutdated(search))
            {
                search = _searches[key] = Task.Run(() => Find(volume.Path, user), CancellationToken.None);
            }
        }

        if ((await search.WaitAsync(cancel)).Finding is not { } finding) return;
        throw new PreparationException(
            $"The volume {volume.Name} is read-only, but this node cannot enforce that: {finding}. Use an image, or "
            + "ask the operator to mount it read-only, to take away the write permissions of "
            + $"{user?.Name ?? Environment.UserName}, or to run the agent as root with the right to mount.");
    }

    /// <summary>The paths of those that answer. A volume that hangs must not stop tasks that do not name it.</summary>
    public async Task<IEnumerable<string>> Answering(IEnumerable<Volume> volumes)
    {
        var probes = volumes.Select(volume => (volume.Path, Exists: Probe(volume.Path))).ToList();
        await TaskWait.EndsWithin(Task.WhenAll(probes.Select(probe => probe.Exists)), s_answerLimit);
        return probes.Where(probe => probe.Exists is { IsCompletedSuccessfully: true, Result: true })
            .Select(probe => probe.Path);
    }

    private static bool IsOutdated(Task<Search> search) => search.IsCompleted
        && !(search.IsCompletedSuccessfully && Stopwatch.GetTimestamp() < search.Result.ValidUntil);

    private static async Task<Search> Find(string path, TeamUser? user)
    {
        var began = Stopwatch.GetTimestamp();
        if (ReadOnlyMounts.HasMachine(path)) return new(null, began);
        IReadOnlyList<string> command = ["find", "-H", path, .. s_firstWritable];
        if (user is not null) command = user.Run(["env", "-C", "/", .. command]);
        var found = await EngineCall.Run(command[0], command.Skip(1), s_searchLimit, CancellationToken.None);
        var finding = found.Output.TrimEnd('\n') is [_, ..] file ? $"tasks can write to '{OutputFiles.Shown(file)}'"
            : found.Ok ? null
            : $"its permissions cannot be checked ({found.Why})";
        var now = Stopwatch.GetTimestamp();
        return new(finding, finding is null ? now + ((now - began) * ValidPerDuration) : now);
    }

    /// <summary>A call that hangs keeps its thread, so each volume has one at a time.</summary>
    private Task<bool> Probe(string path)
    {
        lock (_probes)
        {
            return _probes.GetValueOrDefault(path) is { IsCompleted: false } open
                ? open
                : _probes[path] = Task.Factory.StartNew(
                    () => Directory.Exists(path),
                    CancellationToken.None,
                    TaskCreationOptions.LongRunning,
                    TaskScheduler.Default);
        }
    }

    /// <param name="Finding">Why the volume is refused; null: it is not.</param>
    private sealed record Search(string? Finding, long ValidUntil);
}
