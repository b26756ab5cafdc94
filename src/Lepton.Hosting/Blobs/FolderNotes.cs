using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Notes as files beside a blob: <c>.within</c> has a region in each line, the folder <c>.teams</c> an empty file for
/// each team, and <c>.checkpoint</c> and <c>.reused</c> are empty. Uploaders are empty files
/// <c>brought/NODE/SHA256</c>.
/// </summary>
/// <remarks>With a file for each team and node, silos that share the folder never overwrite each other.</remarks>
internal sealed class FolderNotes(BlobFolder folder) : IBlobNotes
{
    private const string RegionsEnding = ".within";
    private const string TeamsEnding = ".teams";
    private const string CheckpointEnding = ".checkpoint";
    private const string ReusedEnding = ".reused";

    private readonly string _uploaders = Path.Combine(folder.Root, "brought");

    public ValueTask<ImmutableArray<RegionId>> Regions(string sha256, CancellationToken cancel) => folder.Run(
        () => Read(() => File.ReadAllLines(folder.PathOf(sha256) + RegionsEnding)
            .Where(line => line.Length > 0).Select(line => new RegionId(line))));

    public ValueTask SetRegions(string sha256, ImmutableArray<RegionId> regions, CancellationToken cancel) =>
        folder.Run(() =>
        {
            var note = folder.PathOf(sha256) + RegionsEnding;
            if (!regions.IsDefault) Replace(note, regions.Select(region => region.Value));
            else if (File.Exists(note)) File.Delete(note);
        });

    public ValueTask<ImmutableArray<TenantId>> Teams(string sha256, CancellationToken cancel) =>
        folder.Run(() => TeamsOf(folder.PathOf(sha256)));

    public ValueTask AddTeams(string sha256, ImmutableArray<TenantId> teams, CancellationToken cancel) =>
        folder.Run(() => AddFiles(folder.PathOf(sha256) + TeamsEnding, teams.Select(team => team.Value)));

    public IAsyncEnumerable<string> Checkpoints(CancellationToken cancel) =>
        folder.Files(CheckpointEnding).Select(note => note.Sha256).ToAsyncEnumerable();

    public ValueTask MarkCheckpoint(string sha256, CancellationToken cancel) =>
        folder.Run(() => File.WriteAllBytes(folder.PathOf(sha256) + CheckpointEnding, []));

    public ValueTask MarkReused(string sha256, CancellationToken cancel) => folder.Run(() =>
    {
        var note = folder.PathOf(sha256) + ReusedEnding;
        if (File.Exists(note)) return;
        Directory.CreateDirectory(Path.GetDirectoryName(note)!);
        File.WriteAllBytes(note, []);
    });

    public ValueTask<bool> IsReused(string sha256, CancellationToken cancel) =>
        new(File.Exists(folder.PathOf(sha256) + ReusedEnding));

    public ValueTask<bool> HasUploader(string sha256, string node, CancellationToken cancel) =>
        new(File.Exists(Path.Combine(_uploaders, node, sha256)));

    public ValueTask AddUploader(string sha256, string node, CancellationToken cancel) =>
        folder.Run(() => AddFiles(Path.Combine(_uploaders, node), [sha256]));

    public ValueTask<DateTimeOffset> UploadersSince(DateTimeOffset now, CancellationToken cancel) => folder.Run(() =>
    {
        var mark = Path.Combine(_uploaders, ".since");
        if (!File.Exists(mark))
        {
            Directory.CreateDirectory(_uploaders);
            File.WriteAllBytes(mark, []);
            File.SetLastWriteTimeUtc(mark, now.UtcDateTime);
        }

        return new DateTimeOffset(File.GetLastWriteTimeUtc(mark));
    });

    public ValueTask SweepUploaders(CancellationToken cancel) => folder.Run(() =>
    {
        if (!Directory.Exists(_uploaders)) return;
        foreach (var note in new DirectoryInfo(_uploaders).EnumerateDirectories().SelectMany(n => n.EnumerateFiles()))
        {
            var blob = Sha256Hex.IsValid(note.Name) ? folder.PathOf(note.Name) : null;
            if (blob is null || !(File.Exists(blob) || Directory.Exists(blob + BucketCopies.Ending))) note.Delete();
        }
    });

    /// <summary>Removes the notes beside a blob's file.</summary>
    public static void Remove(string blob)
    {
        File.Delete(blob + RegionsEnding);
        RemoveTeams(blob);
        File.Delete(blob + CheckpointEnding);
        File.Delete(blob + ReusedEnding);
    }

    /// <summary>Gives a backup's copy of a blob the same teams. The caller makes them durable.</summary>
    public static void CopyTeams(string blob, string copy)
    {
        if (TeamsOf(blob) is not { IsDefault: false } teams)
        {
            RemoveTeams(copy);
            return;
        }

        Directory.CreateDirectory(copy + TeamsEnding);
        foreach (var team in teams) File.WriteAllBytes(Path.Combine(copy + TeamsEnding, team.Value), []);
    }

    public static void RemoveTeams(string blob)
    {
        if (Directory.Exists(blob + TeamsEnding)) Directory.Delete(blob + TeamsEnding, recursive: true);
    }

    private static ImmutableArray<TenantId> TeamsOf(string blob) => !Directory.Exists(blob + TeamsEnding)
        ? default
        : Read(() => Directory.EnumerateFiles(blob + TeamsEnding).Order(StringComparer.Ordinal)
            .Select(note => new TenantId(Path.GetFileName(note))));

    private static ImmutableArray<T> Read<T>(Func<IEnumerable<T>> note)
    {
        try
        {
            return [.. note()];
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return default;
        }
    }

    private static void AddFiles(string directory, IEnumerable<string> names)
    {
        DurableFile.MakeFolder(directory);
        foreach (var file in names.Select(name => Path.Combine(directory, name)))
        {
            if (!File.Exists(file)) DurableFile.MakeEmpty(file);
        }
    }

    private static void Replace(string note, IEnumerable<string> lines)
    {
        DurableFile.MakeFolder(Path.GetDirectoryName(note)!);
        AtomicFile.WriteLines(note, lines);
    }
}
