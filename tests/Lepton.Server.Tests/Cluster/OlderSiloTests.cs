using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

public sealed class OlderSiloTests
{
    private const string Service = """
        apiVersion: lepton.dev/v1
        kind: Service
        name: site
        run: serve
        placement: {regions: [us-east]}
        paths: [/]
        """;

    private readonly FakeFleet _fleet = new();

    [Fact]
    public async Task A_service_is_refused_until_every_silo_knows_its_fields()
    {
        var service = new ServiceId(TenantId.Default, "site").In(FakeFleet.East);
        _fleet.Answer(service, message => message is DefineService ? Ack.Done : null);
        var abilities = JobNeeds.All.Remove(Ability.ServicePaths);
        _fleet.Answer(Address.Of(FakeFleet.West), _ =>
            new RegionView(FakeFleet.ASummary(FakeFleet.West, FakeFleet.Noon) with { Abilities = abilities }, [], []));

        var refusal = await Assert.ThrowsAsync<LeptonException>(() => _fleet.Client().ApplyServiceAsync(Service));
        Assert.Equal("The silo of eu-west lacks the ability service:paths.", refusal.Message);

        abilities = JobNeeds.All;
        await _fleet.Client().ApplyServiceAsync(Service);
        Assert.Single(_fleet.Asked, asked => asked.Message is DefineService);
    }
}
