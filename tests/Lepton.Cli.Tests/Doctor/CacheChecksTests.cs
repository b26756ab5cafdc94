using Lepton.Cli.Doctor;
using Lepton.Client.Wire;

namespace Lepton.Cli.Tests.Doctor;

public sealed class CacheChecksTests
{
    [Fact]
    public void A_store_would_have_saved_all_transfers_but_the_first()
    {
        var set = new DataSet
        {
            Id = "a", Uri = "s3://a/", Team = "nlp", SizeBytes = 1, Jobs = 4, LastUsedAt = default,
            Copies = [Copy("bare", 4), Copy("once", 1), Copy("stored", 4) with { HasCacheStore = true }],
        };

        var finding = Assert.Single(CacheChecks.Of([set, set with { Id = "b" }]));

        Assert.Contains("a cache store in bare would have saved $60.00", finding.Message);
    }

    private static DataSetCopy Copy(string region, int transfers) =>
        new() { Region = region, State = "OnNodes", Transfers = transfers, EgressUsd = 10 * transfers };
}
