using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Orleans;

namespace Lepton.Model;

/// <summary>The artifacts that an <see cref="OutputUri"/> named at the submit.</summary>
/// <param name="Files">Their names are relative to the input's folder.</param>
/// <param name="ContentKey">See <see cref="PinnedInput.ContentKey"/>.</param>
/// <param name="Residency">That of the job that wrote them.</param>
[GenerateSerializer, Immutable, Alias("PinnedOutputs")]
internal sealed record PinnedOutputs(
    [property: Id(0)] TaskId Task,
    [property: Id(1)] ImmutableArray<ArtifactRef> Files,
    [property: Id(2)] bool IsFile,
    [property: Id(3)] string ContentKey,
    [property: Id(4)] Residency? Residency)
{
    /// <summary>The list is stored with each revision and each attempt.</summary>
    public const int FilesAtMost = 500;

    /// <summary>Selects a file, or the files of a folder. There may be none.</summary>
    /// <remarks>Undeclared outputs count only if the path names no declared one.</remarks>
    public static PinnedOutputs Select(TaskId task, ImmutableArray<ArtifactRef> all, string path, Residency? residency)
    {
        var isFile = all.Any(output => output.Name == path && output.IsFile);
        var folder = isFile ? path[..(path.LastIndexOf('/') + 1)] : path is "" or [.., '/'] ? path : path + "/";
        var named = all.Where(output => isFile ? output.Name == path : Below(output.Name) is not null).ToList();
        if (named.Exists(output => !output.IsUndeclared)) named.RemoveAll(output => output.IsUndeclared);
        ImmutableArray<ArtifactRef> files =
        [
            .. named.OrderBy(output => output.Name, StringComparer.Ordinal).Select(output => output with
            {
                Name = Below(output.Name)!, Via = Below(output.Via), ViaTarget = Below(output.ViaTarget),
            }),
        ];
        var contents = files.Select(file => (file.IsFile ? file.Sha256 : "/") + file.Name);
        var listing = string.Join('\0', contents.Prepend($"{isFile}"));
        var key = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(listing)));
        return new(task, files, isFile, key, residency);

        string? Below(string? name) => name.AsSpan().StartsWith(folder) ? name?[folder.Length..] : null;
    }
}
