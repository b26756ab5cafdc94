using System.Collections.Concurrent;
using System.Net.Http.Json;
using Lepton.Client.Wire;
using Lepton.Hosting;
using Lepton.Regions;
using Lepton.Tests.Shared;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Lepton.Silo.Tests;

/// <summary>Routes that programs of Lepton ask, called with parameters that are missing or wrong.</summary>
[IntegrationTier]
public sealed class BadParametersTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-parameters-").FullName;
    private readonly int _ports = ReservedPorts.Block(3);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Are_refused_like_those_of_the_api_and_are_no_fault_of_the_server()
    {
        var file = $$"""
            region: us-east
            siloPort: {{_ports}}
            dataFolder: {{_folder}}
            fleet: [{region: us-east, gateway: "127.0.0.1:{{_ports + 1}}", http: "http://127.0.0.1:{{_ports + 2}}/"}]
            """;
        await using var region = await RegionHost.Start(RegionConfigurationFile.Parse(file, "us-east"), Cancel);
        using var errors = new Errors();
        region.Services.GetRequiredService<ILoggerFactory>().AddProvider(errors);
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{_ports + 2}/") };
        foreach (var (method, path, said) in new[]
        {
            (HttpMethod.Post, "data/logs/us-east.j/0/1", "The parameter 'offset' is missing."),
            (HttpMethod.Post, "data/series/us-east.j/0/1", "The parameter 'offset' is missing."),
            (HttpMethod.Post, "data/logs/us-east.j/0/1?offset=x", "offset 'x' is not a whole number."),
            (HttpMethod.Get, "data/logs/us-east.j/0/1?limit=all", "limit 'all' is not a whole number."),
        })
        {
            using var request = new HttpRequestMessage(method, path);
            using var answer = await http.SendAsync(request, Cancel);
            Assert.Equal("application/problem+json", answer.Content.Headers.ContentType?.MediaType);
            var problem = await answer.Content.ReadFromJsonAsync(LeptonJson.Default.Problem, Cancel);
            Assert.Equal(
                (400, ProblemCodes.BadParameter, said), ((int)answer.StatusCode, problem!.Code, problem.Detail));
        }

        Assert.Empty(errors.Told);
    }

    private sealed class Errors : ILoggerProvider, ILogger
    {
        public ConcurrentQueue<string> Told { get; } = [];

        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel)) Told.Enqueue($"{formatter(state, exception)} {exception?.Message}");
        }

        public void Dispose()
        {
            // It holds nothing.
        }
    }
}
