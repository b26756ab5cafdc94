namespace Lepton.Server.Tests;

/// <summary>
/// Later methods of <see cref="ILepton"/> have defaults that throw, so that other people's implementations still
/// compile. The compiler therefore does not notice when one of our clients lacks a method.
/// </summary>
public sealed class ClientsTests
{
    private static readonly Type[] s_clients =
    [
        .. new[] { typeof(HttpLepton).Assembly, typeof(ClusterLepton).Assembly }
            .SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.IsClass && type.IsAssignableTo(typeof(ILepton))),
    ];

    [Fact]
    public void Every_client_implements_every_method_itself()
    {
        HashSet<Type> known = [typeof(HttpLepton), typeof(OrleansLepton), typeof(ClusterLepton)];
        Assert.Superset(known, s_clients.ToHashSet());
        Assert.Empty(s_clients.SelectMany(client => Defaulted(client).Select(method => $"{client.Name}.{method}")));
    }

    [Fact]
    public void A_method_that_is_left_to_its_default_is_found()
    {
        var lacking = Defaulted(typeof(Cluster.Peer)).ToList();

        Assert.Contains(nameof(ILepton.RepairNodeAsync), lacking);
        Assert.DoesNotContain(nameof(ILepton.ListJobsAsync), lacking);
    }

    private static IEnumerable<string> Defaulted(Type client) =>
        from topic in typeof(ILepton).GetInterfaces().Append(typeof(ILepton))
        from method in client.GetInterfaceMap(topic).TargetMethods
        where method is { IsPublic: true, DeclaringType.IsInterface: true }
        select method.Name;
}
