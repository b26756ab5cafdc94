using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>The folder of an environment that an attempt uses.</summary>
/// <param name="WasReady">The environment was built when the attempt took it.</param>
internal sealed record HeldEnvironment(string Home, bool WasReady)
{
    /// <summary>The attempt gets it on a read-only mount.</summary>
    public bool IsReadOnly { get; init; }
}

/// <summary>
/// The folders that outlive tasks: one for each environment and unpacked image, and a cache for each team.
/// Unused ones are removed, the least recently used first, when there are too many or the disk fills.
/// </summary>
/// <remarks>
/// An environment that a task has changed is followed by a new folder, as in <c>KEY.1</c>, since running tasks may use
/// the old one and no environment can be moved. Only the newest folder of a key is given out.
/// </remarks>
internal sealed class EnvironmentStore(string stateFolder, TimeProvider time)
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<AttemptId, Held> _users = [];
    private readonly HashSet<(string Folder, uint? User)> _madeCaches = [];

    /// <summary>Environments that were found intact, and that no attempt could write to since.</summary>
    private readonly HashSet<string> _intact = new(StringComparer.Ordinal);

    /// <summary>One for each key. It is held while files are listed, and is taken before the gate.</summary>
    private readonly ConcurrentDictionary<string, Lock> _turns = [];
    private long? _lookedAt;
    private ImmutableArray<string> _told;

    /// <summary>The node's keys travel with each heartbeat, so their number is bounded.</summary>
    public int EnvironmentsAtMost { get; init; } = 64;

    /// <summary>Says whether the disk of a folder is nearly full.</summary>
    public Func<string, bool> IsDiskLow { get; init; } = folder =>
        new DriveInfo(folder) is var disk && disk.AvailableFreeSpace < Math.Min(disk.TotalSize / 20, 20L << 30);

    /// <summary>Hears the keys of the built environments whenever they change.</summary>
    public Action<ImmutableArray<string>> Changed { get; set; } = static _ => { };

    public static string EnvironmentsIn(string stateFolder) => Path.Combine(stateFolder, "environments");

    public static string CachesIn(string stateFolder) => Path.Combine(stateFolder, "caches");

    private string Trash => Path.Combine(stateFolder, "removed");

    /// <summary>The keys of the built environments, sorted.</summary>
    public ImmutableArray<string> Keys() =>
    [
        .. Newest().Where(IsReady).Select(KeyOf).Order(StringComparer.Ordinal),
    ];

    public static bool IsReady(string home) => new ConfinedFolder(home).StateOf("ready") is not null;

    /// <summary>Counts an attempt that an earlier agent has started.</summary>
    /// <param name="home">The folder of its environment; null: the first one of its key.</param>
    public void Adopt(Assignment assignment, string? home = null)
    {
        var folders = FoldersOf(assignment.Run);
        lock (_gate) _users[assignment.Attempt] = folders with { Environment = home ?? folders.Environment };
    }

    /// <summary>Makes the attempt's cache and environment folders, and keeps them until it leaves.</summary>
    /// <param name="hasMounts">A built environment can be mounted read-only for the attempt.</param>
    public (string Cache, HeldEnvironment? Environment) Enter(
        Assignment assignment, TeamUser? user, bool hasMounts = false)
    {
        var folders = FoldersOf(assignment.Run);
        lock (_gate)
        {
            // A task that was started before its team had a user keeps the folders that it has.
            _users.Remove(assignment.Attempt);
            if (IsForeign(folders.Cache, user) && _users.Values.Any(other => other.Cache == folders.Cache))
            {
                folders = folders with { Cache = FormattableString.Invariant($"{folders.Cache}.{user!.Id}") };
            }

            _users[assignment.Attempt] = folders with { Environment = null };
            if (_madeCaches.Add((folders.Cache, user?.Id)) || !Directory.Exists(folders.Cache))
            {
                Make(folders.Cache, user);
            }
        }

        var held = folders.Environment is { } first ? Take(assignment.Attempt, first, user, hasMounts) : null;
        bool isDue;
        lock (_gate)
        {
            isDue = held is { WasReady: false } || !(_lookedAt is { } at && time.GetElapsedTime(at) < s_lookEvery);
            if (isDue) _lookedAt = time.GetTimestamp();
        }

        if (isDue) MakeRoom();
        return (folders.Cache, held);
    }

    /// <summary>Seals the attempt's environment if it is built. Returns whether it has a seal now.</summary>
    public bool Seal(AttemptId attempt)
    {
        if (HomeOf(attempt) is not { } home) return false;
        lock (TurnOf(home))
        {
            if (EnvironmentSeal.Exists(home)) return true;
            if (!IsReady(home)) return false;
            EnvironmentSeal.Write(home);
            return true;
        }
    }

    /// <summary>Gives up the environment of an ended attempt if it is changed, and returns whether it is.</summary>
    public bool DropIfChanged(AttemptId attempt)
    {
        if (HomeOf(attempt) is not { } home) return false;
        lock (TurnOf(home))
        {
            if (!EnvironmentSeal.Exists(home) || EnvironmentSeal.IsIntact(home)) return false;
            Replace(home);
            return true;
        }
    }

    /// <summary>Makes the folder of the attempt's image, and keeps it until the attempt leaves.</summary>
    public string EnterImage(Assignment assignment)
    {
        var folders = FoldersOf(assignment.Run);
        lock (_gate)
        {
            _users.TryAdd(assignment.Attempt, folders);
            Make(folders.Image!, null);
        }

        if (!IsReady(folders.Image!)) MakeRoom();
        return folders.Image!;
    }

    /// <summary>Whether another attempt has the same image.</summary>
    public bool IsImageShared(Assignment assignment)
    {
        var image = FoldersOf(assignment.Run).Image;
        lock (_gate) return _users.Any(user => user.Key != assignment.Attempt && user.Value.Image == image);
    }

    /// <summary>Whether the attempt's environment is built now.</summary>
    public bool HasBuilt(AttemptId attempt) =>
        HomeOf(attempt) is { } home && (IsReady(home) || EnvironmentSeal.Exists(home));

    /// <summary>Lets the node hear of the keys, if they have changed.</summary>
    public void Tell()
    {
        lock (_gate)
        {
            var keys = Keys();
            if (_told.IsDefault || !keys.SequenceEqual(_told)) Changed(_told = keys);
        }
    }

    public void Leave(AttemptId attempt)
    {
        lock (_gate) _users.Remove(attempt);
    }

    /// <summary>Removes unused folders while the disk is low. A full node gets no attempt that would do so.</summary>
    public void Reclaim()
    {
        try
        {
            Directory.CreateDirectory(Trash);
            MakeRoom();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The node keeps its condition, which tells the operator.
        }
    }

    private HeldEnvironment Take(AttemptId attempt, string first, TeamUser? user, bool hasMounts)
    {
        lock (TurnOf(first))
        {
            while (true)
            {
                string home;
                bool isKnown, isUsed;
                lock (_gate)
                {
                    home = Newest().FirstOrDefault(folder => KeyOf(folder) == KeyOf(first), first);
                    isUsed = _users.Values.Any(other => other.Environment == home);
                    if (isUsed && IsForeign(home, user))
                    {
                        Replace(home);
                        continue;
                    }

                    _users[attempt] = _users[attempt] with { Environment = home, MayWrite = true };
                    Make(home, user);
                    isKnown = hasMounts && _intact.Contains(home);
                }

                // A build that is under way seals it. Without one, it is of an agent that made no seals.
                var (isReady, isSealed) = (IsReady(home), EnvironmentSeal.Exists(home));
                var isChanged = isSealed
                    ? !isKnown && !EnvironmentSeal.IsIntact(home)
                    : !isUsed && EnvironmentSeal.HasLateFile(home);
                if (isChanged)
                {
                    Replace(home);
                    continue;
                }

                if (isReady && !isSealed) EnvironmentSeal.Write(home);
                var isReadOnly = isReady && hasMounts;
                lock (_gate)
                {
                    _users[attempt] = _users[attempt] with { MayWrite = !isReadOnly };
                    if (_users.Values.Any(other => other.Environment == home && other.MayWrite)) _intact.Remove(home);
                    else _intact.Add(home);
                }

                return new(home, isReady) { IsReadOnly = isReadOnly };
            }
        }
    }

    private void Replace(string home)
    {
        var next = FormattableString.Invariant($"{KeyOf(home)}.{GenerationOf(home) + 1}");
        lock (_gate)
        {
            if (Newest().Contains(home)) Directory.CreateDirectory(Path.Combine(EnvironmentsIn(stateFolder), next));
            Tell();
        }
    }

    private string? HomeOf(AttemptId attempt)
    {
        lock (_gate) return _users.GetValueOrDefault(attempt).Environment;
    }

    private Lock TurnOf(string home) => _turns.GetOrAdd(KeyOf(home), static _ => new());

    private IEnumerable<string> Newest() =>
        Folders(EnvironmentsIn(stateFolder)).GroupBy(KeyOf).Select(homes => homes.MaxBy(GenerationOf)!);

    private static string KeyOf(string home) => Path.GetFileNameWithoutExtension(home);

    private static int GenerationOf(string home) =>
        int.TryParse(Path.GetExtension(home).TrimStart('.'), CultureInfo.InvariantCulture, out var number) ? number : 0;

    private Held FoldersOf(RunSpec run) => new(
        Path.Combine(CachesIn(stateFolder), Name(run.Tenant.Value)),
        run.Template.Setup is { } setup ? Path.Combine(EnvironmentsIn(stateFolder), Name(setup.Key)) : null,
        run.Template.Image is { } image ? Path.Combine(EnvironmentsIn(stateFolder), TaskImages.KeyOf(image)) : null);

    /// <summary>A name for a folder that is safe whatever the text holds.</summary>
    public static string Name(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? text
            : "_" + Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text));

    /// <summary>A folder of the time before teams had users belongs to root, and the team cannot work in it.</summary>
    private static bool IsForeign(string folder, TeamUser? user) =>
        user is not null && FileCalls.StateOf(folder) is { } state && state.Owner != user.Id;

    private static void Make(string folder, TeamUser? user)
    {
        if (IsForeign(folder, user)) new ConfinedFolder(folder).Delete();
        Directory.CreateDirectory(folder);
        if (user is not null) FileRights.Give(Encoding.UTF8.GetBytes(folder), user.Id, user.Group);
        Directory.SetLastWriteTimeUtc(folder, DateTime.UtcNow);
    }

    /// <summary>A folder is first moved out of the way, so that nobody meets half of it.</summary>
    private void MakeRoom()
    {
        while (TakeUnused() is { } folder) new ConfinedFolder(folder).TryDelete();
    }

    private string? TakeUnused()
    {
        lock (_gate)
        {
            var environments = Folders(EnvironmentsIn(stateFolder));
            var isLow = IsDiskLow(stateFolder);
            var used = _users.Values.SelectMany(user => new[] { user.Cache, user.Environment, user.Image }).ToHashSet();
            var candidates = isLow ? [.. environments, .. Folders(CachesIn(stateFolder))]
                : environments.Length > EnvironmentsAtMost ? environments
                : [];
            var oldest = environments.Except(Newest()).FirstOrDefault(folder => !used.Contains(folder))
                ?? candidates.Where(folder => !used.Contains(folder)).MinBy(Directory.GetLastWriteTimeUtc);
            if (oldest is null) return null;
            var moved = Path.Combine(Directory.CreateDirectory(Trash).FullName, Guid.NewGuid().ToString("N"));
            Directory.Move(oldest, moved);
            _intact.Remove(oldest);
            Tell();
            return moved;
        }
    }

    private static string[] Folders(string root) => Directory.Exists(root) ? Directory.GetDirectories(root) : [];

    private readonly record struct Held(string Cache, string? Environment, string? Image, bool MayWrite = true);
}
