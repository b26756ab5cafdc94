using Lepton.EndToEnd.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(LongestFirst))]

namespace Lepton.EndToEnd.Tests;

/// <summary>Starts the classes that take longest first, so that none of them runs alone at the end.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly Type[] s_longest =
    [
        typeof(Releases.FleetUpgradeTests), typeof(PackagesTests), typeof(Manual.Guides.GuideTests),
        typeof(Sessions.SshTests), typeof(SeveralSilosTests), typeof(KillTests), typeof(LabTests),
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection =>
        [.. testCollections.OrderBy(c => Rank(c)).ThenBy(c => c.TestCollectionDisplayName, StringComparer.Ordinal)];

    private static int Rank(ITestCollection collection) => s_longest
        .TakeWhile(type => !collection.TestCollectionDisplayName.Contains(type.FullName!, StringComparison.Ordinal))
        .Count();
}
