using Orleans;

namespace Lepton.Model;

/// <summary>A service of a team, written <c>team/name</c>. It has the same id in every region.</summary>
[GenerateSerializer, Immutable, Alias("ServiceId")]
internal readonly record struct ServiceId([property: Id(0)] TenantId Team, [property: Id(1)] string Name)
{
    public override string ToString() => $"{Team}/{Name}";

    public static bool TryParse(string text, out ServiceId id)
    {
        var parts = text.Split('/');
        id = parts is [{ Length: > 0 } team, { Length: > 0 } name] ? new ServiceId(new TenantId(team), name) : default;
        return id.Name is not null;
    }

    public Address In(RegionId region) => new(region, ActorKind.Service, ToString());
}
