using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>
/// A checkpoint in the artifact store: all files of the task's checkpoint folder that its manifest names, and the
/// manifest itself, last.
/// The reference that travels with the attempt is <c>region/sha256</c> of this index.
/// The region's retention reads the hashes of <c>files</c> and <c>outputs</c>, so that the files stay as long as the
/// index.
/// </summary>
internal sealed record CheckpointIndex(long Step, IReadOnlyList<CheckpointFile> Files)
{
    public const string ManifestName = "manifest.json";

    /// <summary>What lies behind them is among the files too, so agents that know no links restore copies.</summary>
    public IReadOnlyList<CheckpointLink>? Links { get; init; }

    /// <summary>The outputs that the task had written by then. They lie in the region of the index.</summary>
    public IReadOnlyList<CheckpointFile>? Outputs { get; init; }

    /// <summary>The last value of each metric that the task had reported by then.</summary>
    public IReadOnlyList<MetricValue>? Metrics { get; init; }

    /// <summary>The index of the task that wrote outputs and metrics. An elastic gang shares one checkpoint.</summary>
    public int? Task { get; init; }

    /// <summary>When each removed folder was last seen. Older files in them are not restored.</summary>
    public IReadOnlyDictionary<string, long>? Removed { get; init; }

    /// <summary>The folders without any entry, each with the time of its last change.</summary>
    public IReadOnlyDictionary<string, long>? EmptyFolders { get; init; }

    /// <summary>What came with the job and was deleted since. The name of a folder ends with a slash.</summary>
    public IReadOnlyList<string>? Deleted { get; init; }

    /// <summary>The former names of the folders that this member has renamed.</summary>
    public IReadOnlyList<string>? Renamed { get; init; }

    /// <summary>The newest save of a gang member; null in an index that 0.4.0 has stored.</summary>
    public SaveTime? Save { get; init; }

    /// <summary>How far the program had come when it saved; null if it reported no steps.</summary>
    public StepProgress? Progress { get; init; }

    /// <summary>The folders in which the attempts have run that led to this checkpoint, the first one first.</summary>
    public IReadOnlyList<string>? Paths { get; init; }

    /// <summary>A manifest is the only file without a time.</summary>
    public bool HasManifest => Files is [.., { Name: ManifestName, WrittenAt: null }];

    public static string Reference(RegionId region, string sha256) => $"{region}/{sha256}";

    /// <summary>Reads <c>region/sha256</c>, or a bare hash that lies in the region asked.</summary>
    public static (RegionId Region, string Sha256) ParseReference(string reference, RegionId own)
    {
        var slash = reference.LastIndexOf('/');
        return slash < 0 ? (own, reference) : (new RegionId(reference[..slash]), reference[(slash + 1)..]);
    }

    /// <summary>A name and the folders above it, the topmost first.</summary>
    public static IEnumerable<string> Above(string name)
    {
        for (var end = name.IndexOf('/'); end >= 0; end = name.IndexOf('/', end + 1)) yield return name[..end];
        yield return name;
    }
}

/// <summary>One file of a checkpoint.</summary>
/// <param name="Name">Its path below the folder.</param>
/// <param name="Sha256">Of its content.</param>
/// <param name="SizeBytes">Its length.</param>
/// <param name="WrittenAt">In nanoseconds since 1970. Null: not known.</param>
internal sealed record CheckpointFile(string Name, string Sha256, long SizeBytes, long? WrittenAt = null)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsExecutable { get; init; }

    /// <summary>See <see cref="FileOrigin.Inherited"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsInherited { get; init; }

    /// <summary>Null for the program's manifest, and in an index that 0.4.0 has stored.</summary>
    public bool? IsLog { get; init; }

    /// <summary>Names of one set with the same number are hard links to one file.</summary>
    public int? LinkGroup { get; init; }

    /// <summary>Only outputs have this and the next two. See <see cref="ArtifactRef.Link"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Link { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsFolder { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public CheckpointLink? Via { get; init; }
}

/// <summary>A symbolic link within a checkpoint. Both names are paths below the folder.</summary>
internal sealed record CheckpointLink(string Name, string Target);
