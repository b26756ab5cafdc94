using Lepton.Client;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Silo.Tests;

/// <summary>The Orleans gateway of a region where nobody signs in.</summary>
[IntegrationTier]
public sealed class OpenGatewayTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-open-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>A program need not know where it runs.</summary>
    [Theory]
    [InlineData(null)]
    [InlineData("lep_made_elsewhere")]
    public async Task Takes_programs_with_and_without_a_key(string? key)
    {
        await using var region = await RegionHost.Start(Configuration(), Cancel);
        await using var program = new OrleansLepton("us-east", region.Configuration.Gateway.ToString(), key);
        Assert.Equal("us-east", (await program.GetRegionAsync("us-east", Cancel)).Region);
    }

    [Fact]
    public async Task Only_an_answer_that_is_too_large_for_a_message_comes_over_HTTP()
    {
        const int Largest = Regions.Silos.InProcessServer.LargestRead;
        await using var region = await RegionHost.Start(
            Configuration(), services => services.AddTransient<IStartupFilter, NamesTheWay>(), Cancel);
        await using var program = new OrleansLepton("us-east", $"{region.Configuration.Gateway}");

        Assert.Equal("grain".PadRight(Largest), await program.GetSchemaAsync($"{Largest}", Cancel));
        Assert.Equal("http".PadRight(Largest + 1), await program.GetSchemaAsync($"{Largest + 1}", Cancel));
    }

    [Fact]
    public async Task A_failure_of_the_token_provider_reaches_the_caller_as_it_is()
    {
        await using var program = new OrleansLepton("us-east", $"127.0.0.1:{_ports}")
        {
            TokenProvider = _ => throw new InvalidOperationException("no token"),
        };

        await Assert.ThrowsAsync<InvalidOperationException>(() => program.GetVersionAsync(Cancel));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private RegionConfiguration Configuration()
    {
        var file = $$"""
            region: us-east
            siloPort: {{_ports}}
            dataFolder: {{_folder}}
            fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
            """;
        return RegionConfigurationFile.Parse(file, "us-east");
    }

    /// <summary>Answers with the way that the request came, padded to the number that ends its path.</summary>
    private sealed class NamesTheWay : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
        {
            app.Use((http, rest) => int.TryParse(http.Request.Path.Value!.Split('/')[^1], out var length)
                ? http.Response.WriteAsync((http.Connection.LocalPort == 0 ? "grain" : "http").PadRight(length))
                : rest(http));
            next(app);
        };
    }
}
