using Lepton.Agent.Bridge;

namespace Lepton.Kubernetes.Tests.Bridge;

public sealed class BridgeCommandTests
{
    private const string Own = "bridge --namespace n --secret s --config-map c --agent-account a --address ";

    [Theory]
    [InlineData("bridge --namespace n", "--secret")]
    [InlineData(Own + "bridge.example", "it takes an IP address")]
    [InlineData(Own + "127.0.0.1 --port 80", "from 1024 to 65535")]
    [InlineData(Own + "127.0.0.1 --join https://127.0.0.1/#node.east", "`lepton cluster invite`")]
    [InlineData(Own + "127.0.0.1 --cluster lab", "go together")]
    [InlineData(Own + "127.0.0.1 --cluster a--b --region-address https://127.0.0.1 --token-file t", "single '-'")]
    [InlineData(Own + "127.0.0.1 --cluster a --region-address http://127.0.0.1 --token-file t", "https://")]
    [InlineData(
        Own + "127.0.0.1 --cluster a --region-address https://127.0.0.1 --token-file /dev/null", "fewer than 32")]
    public async Task Wrong_options_are_refused_before_anything_starts(string line, string error)
    {
        using var said = new StringWriter();

        Assert.Equal(2, await BridgeCommand.Run(line.Split(' '), _ => Task.FromResult(0), said));

        Assert.Contains(error, said.ToString());
    }

    [Fact]
    public async Task A_pod_s_address_may_be_of_IPv6()
    {
        Uri? address = null;

        await BridgeCommand.Run(
            (Own + "::1").Split(' '), o => Task.FromResult((address = o.Address).Port), TextWriter.Null);

        Assert.Equal(("https://[::1]:8444/", "::1"), ($"{address}", address!.IdnHost));
    }
}
