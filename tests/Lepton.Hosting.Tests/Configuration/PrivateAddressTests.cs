namespace Lepton.Hosting.Tests;

/// <summary>The Orleans gateway leaves its machine only with a certificate and with sign-in.</summary>
public sealed class PrivateAddressTests
{
    private const string File = """
        region: us-east
        dataFolder: data
        privateAddress: 10.0.0.11
        signIn: {required: true}
        fleet: [{region: us-east, https: "https://lepton.example:8443/"}]
        """;

    [Fact]
    public void It_has_the_port_of_the_gateway() =>
        Assert.Equal("10.0.0.11:30001", $"{RegionConfigurationFile.Parse(File, "a.yaml").PrivateGateway}");

    [Theory]
    [InlineData("10.0.0.11", "0.0.0.0", "one address of this machine")]
    [InlineData("10.0.0.11", "127.0.0.1", "one address of this machine")]
    [InlineData("10.0.0.11", "10.0.0.11:30001", "without a port")]
    [InlineData("10.0.0.11", "silo.internal", "one address of this machine")]
    [InlineData("signIn: {required: true}", "", "signIn: {required: true} as well")]
    [InlineData("https: \"https:", "gateway: 'localhost:1', http: \"http:", "an https address in fleet")]
    [InlineData("data\n", "data\nstore: {postgres: Host=db}\ncluster: {redis: 'r:1'}\n", "the same as cluster.address")]
    public void What_is_unsafe_or_cannot_work_is_refused(string good, string bad, string why)
    {
        var text = File.Replace(good, bad, StringComparison.Ordinal);

        var refused = Assert.Throws<InvalidDataException>(() => RegionConfigurationFile.Parse(text, "a.yaml"));

        Assert.Contains(refused.Message.Split('\n'), line =>
            line.Contains("privateAddress is", StringComparison.Ordinal)
            && line.Contains(why, StringComparison.Ordinal));
    }
}
