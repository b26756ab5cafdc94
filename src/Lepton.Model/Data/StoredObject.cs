using System.Text.Json.Serialization;
using Orleans;

namespace Lepton.Model;

/// <summary>One version of an object. A read that meets another version fails.</summary>
/// <param name="Uri">An <see cref="ObjectUri"/>.</param>
/// <param name="Version">Its ETag in quotes, or the Last-Modified of a server without a strong one.</param>
[GenerateSerializer, Immutable, Alias("StoredObject")]
internal sealed record StoredObject(
    [property: Id(0)] string Uri, [property: Id(1)] long SizeBytes, [property: Id(2)] string Version)
{
    /// <summary>Its storage class is an archive, and no restored copy is known.</summary>
    [Id(540)] internal bool IsArchived { get; init; }

    /// <summary>A node has found it overwritten or deleted, and asks for the noncurrent version.</summary>
    [Id(580), JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsNoncurrent { get; init; }
}
