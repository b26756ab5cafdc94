using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Lepton.Agent.Attempts;
using Lepton.Agent.Data;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Win32.SafeHandles;

namespace Lepton.Agent.Holding;

/// <summary>A file, link or empty folder that the node holds.</summary>
/// <param name="File">Its hash is empty until the node has read it.</param>
/// <param name="Part">The folder of the attempt in which it was.</param>
/// <param name="Source">Its name there.</param>
internal sealed record HeldFile(ArtifactRef File, string Part, string Source)
{
    public const string Work = "work", Out = "out";

    public static readonly string EmptyHash = Convert.ToHexStringLower(SHA256.HashData([]));

    /// <summary>It may hold a secret, so it never leaves the node.</summary>
    public bool IsWithheld { get; init; }

    /// <summary>Somebody has removed it from the node's disk.</summary>
    public bool IsLost { get; init; }

    public static HeldFile Of(LeftEntry entry, string part, RegionId region, bool isWithheld) =>
        new(entry.With(ContentOf(entry, region) with { IsUndeclared = part == Out }), part, entry.Name)
        {
            IsWithheld = isWithheld,
        };

    private static ArtifactRef ContentOf(LeftEntry entry, RegionId region) =>
        new("", region, entry.SizeBytes == 0 ? EmptyHash : "", entry.SizeBytes);
}

/// <summary>What the next agent needs to know of a <see cref="HeldSet"/>.</summary>
/// <param name="Files">Those that move to the store, smallest first. A short time then saves the most.</param>
internal sealed record HeldManifest(AttemptId Attempt, TenantId Team, HeldFile[] Files)
{
    public Residency? Residency { get; init; }

    /// <summary>The files could not be linked, so they are in the folder of their attempt.</summary>
    public bool IsInPlace { get; init; }

    /// <summary>It also has files that never leave the node.</summary>
    public bool Withholds { get; init; }
}

/// <summary>The held files of one attempt: hard links in a folder of their own, and a manifest.</summary>
internal sealed class HeldSet(string folder, HeldManifest manifest, AttemptFolder attempt, HeldPlace place)
{
    /// <summary>Ends the name of a folder whose deletion has begun.</summary>
    public const string Deleted = ".deleted";

    private const string ManifestName = "manifest.json";

    private readonly Lock _saving = new();
    private Dictionary<string, HeldFile>? _byHash;
    private bool _isDeleted;

    public string Folder => folder;

    public HeldPlace Place => place;

    public AttemptFolder Attempt => attempt;

    public TenantId Team => manifest.Team;

    public Residency? Residency => manifest.Residency;

    public bool IsInPlace => manifest.IsInPlace;

    public bool Withholds => manifest.Withholds;

    public IReadOnlyList<HeldFile> Files => manifest.Files;

    public long Bytes { get; } = manifest.Files.Sum(file => file.File.SizeBytes);

    /// <summary>So many of the first files have their hash.</summary>
    public int Hashed { get; set; }

    /// <summary>So many of the first files are in the store.</summary>
    public int Sent { get; set; }

    /// <summary>What its task has last recorded; null: nothing that this agent knows of.</summary>
    public (int Hashed, int Sent)? Told { get; set; }

    /// <summary>The end of its attempt is still being made.</summary>
    public bool IsOpen { get; set; }

    /// <summary>The region has taken the end of its attempt.</summary>
    public bool IsReleased { get; set; }

    public bool IsSaved { get; private set; }

    /// <summary>Why its last upload has failed; null: it has not.</summary>
    public string? WhyUnsent { get; set; }

    /// <summary>Why its last report has failed; null: it has not.</summary>
    public string? WhyUntold { get; set; }

    /// <summary>A report has failed, so the store may have swept uploads that no task named for long.</summary>
    public bool WasUntold { get; set; }

    /// <summary>Returns null for a folder without a whole manifest.</summary>
    public static HeldSet? Read(string folder, string stateFolder, NodeId node, string disk)
    {
        var file = Path.Combine(folder, ManifestName);
        return File.Exists(file) && AgentJson.Read<HeldManifest>(File.ReadAllText(file)) is { Files: not null } found
            ? new(folder, found, AttemptFolder.Of(stateFolder, found.Attempt), new(node, disk, found.Attempt))
            {
                IsSaved = true,
            }
            : null;
    }

    /// <summary>Makes hard links to the files, which so outlast the folder of their attempt.</summary>
    /// <returns>False: the disk is full, or allows no such links.</returns>
    public static bool TryLink(string folder, AttemptFolder attempt, IEnumerable<HeldFile> files)
    {
        var (target, draft) = (new ConfinedFolder(folder), Path.Combine(folder, "draft"));
        try
        {
            Directory.CreateDirectory(folder);
            foreach (var file in files.Where(file => file.File.SizeBytes > 0))
            {
                using var source = Inside(attempt, file.Part).Hold(file.Source, out var state);
                if (!state.Mode.HasFlag(UnixFileMode.UserRead) && OperatingSystem.IsLinux())
                {
                    File.SetUnixFileMode(FileCalls.PathOf(source), state.Mode | UnixFileMode.UserRead);
                }

                // A rename leaves both names if they are of one file.
                target.MakeWay("draft");
                if (!Native.Link(FileCalls.PathOf(source), draft)) return false;
                target.MoveIn(draft, $"{file.Part}/{file.Source}");
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A full disk may refuse the manifest. The files move all the same, and so free it.</summary>
    public void TrySave(bool syncs)
    {
        try
        {
            lock (_saving)
            {
                if (_isDeleted) return;
                Directory.CreateDirectory(folder);
                var options = syncs ? AtomicFile.Options.None : AtomicFile.Options.NoSync;
                AtomicFile.Write(Path.Combine(folder, ManifestName), AgentJson.Write(manifest), options);
                IsSaved = true;
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            IsSaved = false;
        }
    }

    public void Update(int index, HeldFile file) => (manifest.Files[index], _byHash) = (file, null);

    /// <summary>Holds a file without opening it.</summary>
    /// <exception cref="FileNotFoundException">It is not on the disk any more.</exception>
    public SafeFileHandle Hold(HeldFile file)
    {
        if (file.File.SizeBytes == 0) return File.OpenHandle(Keep([]));
        var from = IsInPlace ? Inside(attempt, file.Part) : new(Path.Combine(folder, file.Part), [folder]);
        return from.Hold(file.Source, out _);
    }

    /// <summary>Tells a file that is gone from one that cannot be opened for the moment.</summary>
    public bool Lacks(HeldFile file)
    {
        var top = new ConfinedFolder(IsInPlace ? attempt.Home : folder);
        using var held = top.Hold($"{file.Part}/{file.Source}", out _);
        return held is null && Marshal.GetLastPInvokeError() == FileCalls.NotThere;
    }

    /// <summary>Holds a file or a list by its hash. Returns null if the set has none.</summary>
    public SafeFileHandle? Find(string sha256)
    {
        var byHash = _byHash ??= Files.DistinctBy(file => file.File.Sha256).ToDictionary(file => file.File.Sha256);
        return byHash.TryGetValue(sha256, out var file) ? Hold(file)
            : File.Exists(OwnPath(sha256)) ? File.OpenHandle(OwnPath(sha256))
            : null;
    }

    /// <summary>Writes content of the agent's own, such as a list, under its hash. Returns the path.</summary>
    public string Keep(byte[] content)
    {
        var path = OwnPath(Convert.ToHexStringLower(SHA256.HashData(content)));
        lock (_saving)
        {
            if (_isDeleted) throw new IOException($"The files of {place.Attempt} were deleted.");
            Directory.CreateDirectory(folder);
            if (!File.Exists(path)) AtomicFile.Write(path, content, AtomicFile.Options.NoSync);
        }

        return path;
    }

    /// <summary>Deletes all that it holds.</summary>
    /// <param name="words">Who has ordered it.</param>
    public void Delete(WhyDeleted why, string stateFolder, string words = "")
    {
        lock (_saving) _isDeleted = true;

        // The next agent would take half a set for one that has lost files.
        var gone = Native.Rename(folder, folder + Deleted) ? folder + Deleted : folder;
        if (IsInPlace) attempt.Delete();
        Deletions.Delete(new(gone), why, stateFolder, $"the working files of {place.Attempt}, {words}");
    }

    /// <summary>Deletes the files that the store has, and returns the set of those that are withheld.</summary>
    public HeldSet WithoutSent()
    {
        lock (_saving) _isDeleted = true;
        var rest = new HeldSet(folder, manifest with { Files = [] }, attempt, place) { IsReleased = true };
        rest.TrySave(syncs: true);
        foreach (var file in rest.IsSaved && !IsInPlace ? Files : [])
        {
            Deletions.TryDelete(new(folder), $"{file.Part}/{file.Source}", WhyDeleted.Uploaded);
        }

        return rest;
    }

    private static TaskFolder Inside(AttemptFolder attempt, string part) =>
        new(part == HeldFile.Out ? attempt.Out : attempt.Work, attempt.OfTask);

    private string OwnPath(string sha256) => Path.Combine(folder, $"{sha256}.own");
}
