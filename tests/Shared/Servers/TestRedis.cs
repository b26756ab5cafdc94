namespace Lepton.Tests.Shared;

/// <summary>A Redis of one test alone, on loopback, in a temporary folder.</summary>
internal sealed class TestRedis : IAsyncDisposable
{
    private readonly string _folder;
    private readonly ServerProcess _server;

    private TestRedis(string folder, int port, ServerProcess server) => (_folder, Address, _server) = (folder, $"127.0.0.1:{port}", server);

    /// <summary>Why tests that need it are skipped; null: it is there.</summary>
    public static string? Missing => Program is null ? "No Redis is on this machine. Install it: apt-get install redis-server" : null;

    public string Address { get; }

    private static string? Program => ServerProcess.Find("redis-server");

    public static async Task<TestRedis> Start(int port)
    {
        var folder = Directory.CreateTempSubdirectory("lepton-redis-").FullName;
        string[] command = [Program!, "--port", $"{port}", "--bind", "127.0.0.1", "--dir", folder, "--save", "", "--appendonly", "no"];
        return new TestRedis(folder, port, await ServerProcess.Start(folder, port, command));
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
