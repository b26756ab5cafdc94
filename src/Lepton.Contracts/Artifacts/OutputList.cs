using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using Lepton.Model;

namespace Lepton.Contracts;

/// <summary>
/// The outputs of an attempt that has too many for its record: an artifact of its own, a JSON array of <c>{ "name",
/// "region", "sha256", "sizeBytes" }</c>. The record names it last, with <see cref="ArtifactRef.Listed"/> set, behind
/// the first of the outputs.
/// </summary>
public static class OutputList
{
    public const string Name = "all-outputs.json";

    /// <summary>Outputs that a record names itself; with more, the last name is that of the list.</summary>
    public const int InRecordAtMost = 256;

    /// <summary>The longest list or index of a checkpoint that a region reads. It names millions of files.</summary>
    internal const int BytesAtMost = 1 << 30;

    public static byte[] Write(ImmutableArray<ArtifactRef> outputs)
    {
        var listed = outputs.Select(Listed).ToArray();
        return JsonSerializer.SerializeToUtf8Bytes(listed, DataJson.Default.ListedOutputArray);
    }

    /// <exception cref="InvalidDataException">It is no such list.</exception>
    public static async Task<ImmutableArray<ArtifactRef>> Read(Stream list, CancellationToken cancel)
    {
        try
        {
            var outputs = await JsonSerializer.DeserializeAsync(list, DataJson.Default.ListedOutputArray, cancel) ?? [];
            return [.. outputs.Select(Output)];
        }
        catch (JsonException broken)
        {
            throw new InvalidDataException($"The list of outputs cannot be read: {broken.Message}", broken);
        }
    }

    /// <summary>The list that stands for all of these outputs; null: they are all there are.</summary>
    public static ArtifactRef? In(ImmutableArray<ArtifactRef> outputs) =>
        outputs.IsDefaultOrEmpty || outputs[^1].Listed == 0 ? null : outputs[^1];

    internal static ArtifactRef AsOutput(this CheckpointFile file, RegionId region) =>
        new(file.Name, region, file.Sha256, file.SizeBytes)
        {
            IsExecutable = file.IsExecutable,
            Link = file.Link,
            IsFolder = file.IsFolder,
            Via = file.Via?.Name,
            ViaTarget = file.Via?.Target,
        };

    internal static CheckpointFile InCheckpoint(ArtifactRef output) => new(output.Name, output.Sha256, output.SizeBytes)
    {
        IsExecutable = output.IsExecutable,
        Link = output.Link,
        IsFolder = output.IsFolder,
        Via = output is { Via: { } name, ViaTarget: { } target } ? new(name, target) : null,
    };

    /// <exception cref="InvalidDataException">A region would not know which files it names.</exception>
    internal static byte[] Readable(byte[] list) =>
        list.Length <= BytesAtMost ? list : throw new InvalidDataException("it has too many files. Pack them");

    /// <summary>The outputs that no later file replaces, by its name or by a folder on its path.</summary>
    internal static List<ArtifactRef> Beside(IReadOnlyList<ArtifactRef> outputs, IReadOnlyList<string> later)
    {
        if (outputs.Count == 0) return [];
        var files = later.ToHashSet(StringComparer.Ordinal);
        var paths = later.SelectMany(CheckpointIndex.Above).ToHashSet(StringComparer.Ordinal);
        return [.. outputs.Where(o => !paths.Contains(o.Name) && !CheckpointIndex.Above(o.Name).Any(files.Contains))];
    }

    private static ListedOutput Listed(ArtifactRef output) =>
        new(output.Name, output.Region.Value, output.Sha256, output.SizeBytes)
        {
            Executable = output.IsExecutable,
            Link = output.Link,
            Folder = output.IsFolder,
            Via = output.Via,
            ViaTarget = output.ViaTarget,
            Undeclared = output.IsUndeclared,
        };

    private static ArtifactRef Output(ListedOutput one) =>
        new(one.Name, new RegionId(one.Region), one.Sha256, one.SizeBytes)
        {
            IsExecutable = one.Executable,
            Link = one.Link,
            IsFolder = one.Folder,
            Via = one.Via,
            ViaTarget = one.ViaTarget,
            IsUndeclared = one.Undeclared,
        };
}

/// <summary>One output in such a list.</summary>
public sealed record ListedOutput(string Name, string Region, string Sha256, long SizeBytes)
{
    /// <summary>The file had the execute permission.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Executable { get; init; }

    /// <inheritdoc cref="ArtifactRef.Link"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Link { get; init; }

    /// <inheritdoc cref="ArtifactRef.IsFolder"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Folder { get; init; }

    /// <inheritdoc cref="ArtifactRef.Via"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Via { get; init; }

    /// <inheritdoc cref="ArtifactRef.ViaTarget"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? ViaTarget { get; init; }

    /// <inheritdoc cref="ArtifactRef.IsUndeclared"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Undeclared { get; init; }
}
