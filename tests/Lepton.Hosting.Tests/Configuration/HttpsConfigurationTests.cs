namespace Lepton.Hosting.Tests;

public sealed class HttpsConfigurationTests
{
    private const string Two = """
        region: us-east
        dataFolder: data
        fleet:
          - {region: us-east, https: "https://10.0.0.1:8443/"}
          - {region: eu-west, https: "https://door.example:8443/", residency: [eu]}

        """;

    [Fact]
    public void Machines_with_an_address_each_need_to_say_no_more()
    {
        var read = RegionConfigurationFile.Parse(Two, "us-east.yaml");
        Assert.Equal(new Uri("https://10.0.0.1:8443/"), read.Public);
        Assert.Equal(new Uri("http://127.0.0.1:8080/"), read.Http);
        Assert.Equal([("API", 8080), ("silo", 11111), ("gateway", 30001), ("HTTPS", 8443)], read.Ports);
        var west = read.ToDirectory().Regions[1];
        Assert.Equal((new Uri("https://door.example:8443/"), "eu"), (west.Http, west.Residency.Single()));
        Assert.Equal(new Uri("http://127.0.0.1:8080/"), read.ToDirectory().Regions[0].Http);
    }

    [Theory]
    [InlineData(
        "https: \"https://10.0.0.1:8443/\"", "gateway: \"127.0.0.1:30001\", http: \"http://127.0.0.1:8080/\"",
        "fleet[0].https is ''. Expected https://HOST:PORT/: other regions have one")]
    [InlineData(
        "https://10.0.0.1:8443/", "http://10.0.0.1:8443/", "Expected an address such as https://10.0.0.1:8443/")]
    [InlineData("https://10.0.0.1:8443/", "https://0.0.0.0:8443/", "belongs into https.listen")]
    [InlineData("https://10.0.0.1:8443/", "https://door.example:8443/", "another address: each region has its own")]
    [InlineData("dataFolder: data\n", "dataFolder: data\nhttps: {listen: here}\n", "https.listen is 'here'")]
    [InlineData("dataFolder: data\n", "dataFolder: data\nhttps: {certificateLife: 5s}\n", "https.certificateLife is '5s'")]
    [InlineData("https: \"https://10.0.0.1:8443/\"", "https: \"https://10.0.0.1:8443/\", gateway: \"10.0.0.1:30001\"", "For other machines give the region an https address")]
    public void What_cannot_work_is_refused(string from, string to, string error)
    {
        var text = Two.Replace(from, to, StringComparison.Ordinal);
        Assert.NotEqual(Two, text);
        Assert.Contains(error, Assert.Throws<InvalidDataException>(() => RegionConfigurationFile.Parse(text, "us-east.yaml")).Message, StringComparison.Ordinal);
    }
}
