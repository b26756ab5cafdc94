using System.Collections.Immutable;
using System.Text;
using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Environments;

/// <summary>The folder of an environment that an attempt uses.</summary>
/// <param name="WasReady">The environment was built when the attempt took it.</param>
internal sealed record HeldEnvironment(string Home, bool WasReady);

/// <summary>
/// The folders that outlive tasks: one for each environment and unpacked image, and a cache for each team.
/// Unused ones are removed, the least recently used first, when there are too many or the disk fills.
/// </summary>
internal sealed class EnvironmentStore(string stateFolder, TimeProvider time)
{
    private static readonly TimeSpan s_lookEvery = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<AttemptId, Held> _users = [];
    private readonly HashSet<(string Folder, uint? User)> _madeCaches = [];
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
        .. Folders(EnvironmentsIn(stateFolder)).Where(IsReady).Select(home => Path.GetFileName(home))
            .Order(StringComparer.Ordinal),
    ];

    public static bool IsReady(string home) => new ConfinedFolder(home).StateOf("ready") is not null;

    /// <summary>Counts an attempt that an earlier agent has started.</summary>
    public void Adopt(Assignment assignment)
    {
        lock (_gate) _users[assignment.Attempt] = FoldersOf(assignment.Run);
    }

    /// <summary>Makes the attempt's cache and environment folders, and keeps them until it leaves.</summary>
    public (string Cache, HeldEnvironment? Environment) Enter(Assignment assignment, TeamUser? user)
    {
        var folders = FoldersOf(assignment.Run);
        var (cache, home, _) = folders;
        HeldEnvironment? held = null;
        bool isDue;
        lock (_gate)
        {
            _users[assignment.Attempt] = folders;
            if (_madeCaches.Add((cache, user?.Id)) || !Directory.Exists(cache)) Make(cache, user);
            if (home is not null)
            {
                Make(home, user);
                held = new HeldEnvironment(home, IsReady(home));
            }

            isDue = held is { WasReady: false } || !(_lookedAt is { } at && time.GetElapsedTime(at) < s_lookEvery);
            if (isDue) _lookedAt = time.GetTimestamp();
        }

        if (isDue) MakeRoom();
        return (cache, held);
    }

    /// <summary>Makes the folder of the attempt's image, and keeps it until the attempt leaves.</summary>
    public string EnterImage(Assignment assignment)
    {
        var folders = FoldersOf(assignment.Run);
        lock (_gate)
        {
            _users[assignment.Attempt] = folders;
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
    public bool HasBuilt(RunSpec run) => FoldersOf(run).Environment is { } home && IsReady(home);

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

    private Held FoldersOf(RunSpec run) => new(
        Path.Combine(CachesIn(stateFolder), Name(run.Tenant.Value)),
        run.Template.Setup is { } setup ? Path.Combine(EnvironmentsIn(stateFolder), Name(setup.Key)) : null,
        run.Template.Image is { } image ? Path.Combine(EnvironmentsIn(stateFolder), TaskImages.KeyOf(image)) : null);

    /// <summary>A name for a folder that is safe whatever the text holds.</summary>
    public static string Name(string text) =>
        text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || c == '-')
            ? text
            : "_" + Convert.ToHexStringLower(Encoding.UTF8.GetBytes(text));

    private static void Make(string folder, TeamUser? user)
    {
        // A folder of the time before teams had users belongs to root, and the team could not work in it.
        if (user is not null && FileCalls.StateOf(folder) is { } state && state.Owner != user.Id)
        {
            new ConfinedFolder(folder).Delete();
        }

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
            if (!isLow && environments.Length <= EnvironmentsAtMost) return null;
            var used = _users.Values.SelectMany(user => new[] { user.Cache, user.Environment, user.Image }).ToHashSet();
            var oldest = environments.Concat(isLow ? Folders(CachesIn(stateFolder)) : [])
                .Where(folder => !used.Contains(folder))
                .MinBy(Directory.GetLastWriteTimeUtc);
            if (oldest is null) return null;
            var moved = Path.Combine(Directory.CreateDirectory(Trash).FullName, Guid.NewGuid().ToString("N"));
            Directory.Move(oldest, moved);
            Tell();
            return moved;
        }
    }

    private static string[] Folders(string root) => Directory.Exists(root) ? Directory.GetDirectories(root) : [];

    private readonly record struct Held(string Cache, string? Environment, string? Image);
}
