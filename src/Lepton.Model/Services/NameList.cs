using System.Collections.Immutable;
using Orleans;

namespace Lepton.Model;

/// <summary>A list of names that compares by value, for records that are compared.</summary>
[GenerateSerializer, Immutable, Alias("NameList")]
internal sealed record NameList([property: Id(0)] ImmutableArray<string> Names)
{
    public bool Equals(NameList? other) => other is not null && Names.SequenceEqual(other.Names);

    public override int GetHashCode() => Names.Length;
}
