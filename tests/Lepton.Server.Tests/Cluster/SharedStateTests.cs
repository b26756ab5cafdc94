using System.Reflection;
using Lepton.Model;

namespace Lepton.Server.Tests.Cluster;

/// <summary>The server that <c>For</c> returns differs from its origin in the caller alone.</summary>
public sealed class SharedStateTests
{
    private static readonly Caller s_ada = new(new TenantId("nlp"), "ada", [Caller.Operator]);

    private readonly FakeFleet _fleet = new() { TeamArtifacts = [] };

    [Fact]
    public void Callers_share_every_setting()
    {
        var server = _fleet.Client((_, _) => Task.FromResult(Stream.Null), memory: "peers.json");
        var readable = typeof(ClusterLepton).GetProperties(BindingFlags.Public | BindingFlags.Instance)
            .Where(property => property.CanRead)
            .ToList();

        Assert.True(readable.Count(property => property.GetValue(server) is not null) >= 5);
        Assert.All(readable, property => Assert.Same(property.GetValue(server), property.GetValue(server.For(s_ada))));
    }

    [Fact]
    public async Task A_server_keeps_its_caller_when_it_is_used_for_another()
    {
        var server = _fleet.Client();

        Assert.Equal("ada", (await server.For(s_ada).WhoAmIAsync()).Name);
        Assert.Equal(Caller.Local.Name, (await server.WhoAmIAsync()).Name);
    }
}
