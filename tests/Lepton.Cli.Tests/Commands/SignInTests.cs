using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Cli.Tests.Commands;

/// <summary>Which key is shown to whom, and where it is kept.</summary>
public sealed class SignInTests : IDisposable
{
    private const string Kept = "lep_kept_secret";

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-login-").FullName;

    private string ConfigFile => Path.Combine(_folder, "lepton", "config.yaml");

    [Fact]
    public async Task Keeps_the_key_for_its_owner_and_shows_it_to_its_server_only()
    {
        await using var server = await Server.Start();
        await using var other = await Server.Start();
        var login = await Run(["login", "--server", server.Address], Kept + "\n");
        Assert.True(login.Exit == 0, login.Err);
        Assert.Contains("as ada: submitter of team vision", login.Out, StringComparison.Ordinal);
        Assert.DoesNotContain(Kept, login.Out + login.Err, StringComparison.Ordinal);
        if (!OperatingSystem.IsWindows()) Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(ConfigFile));

        server.Shown.Clear();
        await Run(["whoami"]);
        await Run(["whoami", "--server", other.Address]);
        Assert.Equal([$"Bearer {Kept}"], server.Shown);
        Assert.Equal([""], other.Shown);

        Assert.Equal(0, (await Run(["logout"])).Exit);
        Assert.DoesNotContain("token", File.ReadAllText(ConfigFile), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_environment_goes_before_the_file_and_a_refusal_says_which_it_was()
    {
        await using var server = await Server.Start();
        await Run(["login", "--server", server.Address], Kept);
        server.Shown.Clear();
        server.Refuses = true;
        var ofEnvironment = await Run(["whoami"], "", ("LEPTON_TOKEN", "lep_env_secret"));
        var ofFile = await Run(["whoami"]);
        Assert.Equal(["Bearer lep_env_secret", $"Bearer {Kept}"], server.Shown);
        Assert.Equal((6, 6), (ofEnvironment.Exit, ofFile.Exit));
        Assert.Contains("came from LEPTON_TOKEN", ofEnvironment.Err, StringComparison.Ordinal);
        Assert.Contains($"came from {ConfigFile}. `lepton logout` forgets it", ofFile.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refuses_a_key_that_others_can_read()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "The folder says who may read a file there.");
        await using var server = await Server.Start();
        await Run(["login", "--server", server.Address], Kept);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(ConfigFile, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead);
        var run = await Run(["whoami"]);
        Assert.Equal(2, run.Exit);
        Assert.Contains($"chmod 600 {ConfigFile}", run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sends_no_key_over_a_network_that_others_can_read()
    {
        var run = await Run(["whoami", "--server", "http://lepton.invalid"], "", ("LEPTON_TOKEN", Kept));
        Assert.Equal(2, run.Exit);
        Assert.Contains("unencrypted", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("key", "create")]
    [InlineData("key", "create", "--role", "submitter", "--data", "/nowhere")]
    [InlineData("key", "revoke")]
    [InlineData("secret", "set")]
    [InlineData("secret", "set", "x", "--from-file", "/nowhere")]
    [InlineData("audit", "--outcome", "fine")]
    public async Task Says_what_is_missing(params string[] args) => Assert.Equal(2, (await Run(args)).Exit);

    [Fact]
    public async Task Takes_no_owner_key_that_others_can_read()
    {
        await using var server = await Server.Start();
        var file = Path.Combine(_folder, "owner-key.json");
        await File.WriteAllTextAsync(file, $$"""{"server": "{{server.Address}}", "key": "{{Kept}}"}""");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.OtherRead);
        var run = await Run(["key", "create", "--role", "submitter", "--data", _folder]);
        Assert.Equal(2, run.Exit);
        Assert.Contains("chmod 600", run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Acts_as_the_owner_of_a_folder_and_shows_that_key_to_no_other_server()
    {
        await using var server = await Server.Start();
        await using var other = await Server.Start();
        var (file, data) = (Path.Combine(_folder, "owner-key.json"), ("LEPTON_DATA", _folder));
        Assert.Contains("Check that LEPTON_DATA is", (await Run(["whoami"], "", data)).Err, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, $$"""{"server": "{{server.Address}}", "key": "{{Kept}}"}""");
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead);
        await Run(["whoami"], "", data);
        await Run(["whoami", "--server", other.Address], "", data);
        await Run(["whoami"], "", data, ("LEPTON_SERVER", other.Address));
        Assert.Equal([$"Bearer {Kept}"], server.Shown);
        Assert.Equal(["", ""], other.Shown);
    }

    [Fact]
    public async Task Takes_no_secret_that_would_arrive_as_something_else()
    {
        var file = Path.Combine(_folder, "key.bin");
        await File.WriteAllBytesAsync(file, [0x63, 0xe9, 0xff], TestContext.Current.CancellationToken);
        var run = await Run(["secret", "set", "x", "--from-file", file]);
        Assert.Equal(2, run.Exit);
        Assert.Contains("not UTF-8 text", run.Err, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private Task<CliRun> Run(string[] args, string input = "", params (string Name, string Value)[] more)
    {
        var environment = new Dictionary<string, string> { ["XDG_CONFIG_HOME"] = _folder };
        foreach (var (name, value) in more) environment[name] = value;
        return CliRun.Of(args, input, environment: environment);
    }

    /// <summary>Takes everybody for ada, or nobody for anybody, and notes what it is shown.</summary>
    private sealed class Server(WebApplication app) : IAsyncDisposable
    {
        public ConcurrentQueue<string> Shown { get; } = [];

        public bool Refuses { get; set; }

        public string Address => app.Urls.First();

        public static async Task<Server> Start()
        {
            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.UseUrls("http://127.0.0.1:0");
            var app = builder.Build();
            var server = new Server(app);
            app.MapGet("/api/v1/me", (HttpRequest request) =>
            {
                server.Shown.Enqueue(request.Headers.Authorization.ToString());
                return server.Refuses
                    ? Results.Json(new { title = "Not signed in", status = 401, detail = "Who are you?", code = "NotSignedIn" }, statusCode: 401, contentType: "application/problem+json")
                    : Results.Json(new { name = "ada", team = "vision", role = "submitter", key = "kept" });
            });
            await app.StartAsync();
            return server;
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();
    }
}
