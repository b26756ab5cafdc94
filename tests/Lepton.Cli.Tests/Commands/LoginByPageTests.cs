using Lepton.Client.Wire;
using Lepton.Fakes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Lepton.Cli.Tests.Commands;

/// <summary><c>lepton login</c> with no browser, as over SSH: it shows a page and a code, and waits.</summary>
public sealed class LoginByPageTests : IDisposable
{
    private const string Code = "BCDF-GHJK";
    private const string Secret = "only-who-asked";
    private const string Token = "lep_given_secret";

    private static readonly SignInAnswer s_waiting = new() { State = SignInAnswer.Waiting };

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-login-").FullName;

    private string ConfigFile => Path.Combine(_folder, "lepton", "config.yaml");

    [Theory]
    [InlineData(true)]
    [InlineData(false, "--browser")]
    public async Task Shows_page_and_code_and_keeps_the_key_once_it_is_let_in(bool hasIssuer, params string[] options)
    {
        var given = new SignInAnswer { State = SignInAnswer.Given, Token = Token };
        await using var server = await Serve(hasIssuer, s_waiting, s_waiting, given);
        var address = server.Urls.First();

        var login = await Run(["login", "--server", address, .. options]);

        Assert.True(login.Exit == 0, login.Err);
        Assert.Contains("Open this page in a browser, on any machine:", login.Err, StringComparison.Ordinal);
        Assert.Contains($"{address}/sign-in/approve?code={Code}\n", login.Err, StringComparison.Ordinal);
        Assert.Contains($"the code {Code}. Waiting for 5 minutes", login.Err, StringComparison.Ordinal);
        Assert.DoesNotMatch($"{Token}|{Secret}", login.Out + login.Err);
        Assert.Equal(["ada: submitter of team vision"], (await Run("whoami")).Lines);
    }

    [Fact]
    public async Task Keeps_nothing_when_it_is_refused()
    {
        await using var server = await Serve(true, s_waiting, new SignInAnswer { State = SignInAnswer.Refused });

        var login = await Run("login", "--server", server.Urls.First());

        Assert.Equal(6, login.Exit);
        Assert.Contains("refused in the browser", login.Err, StringComparison.Ordinal);
        Assert.False(File.Exists(ConfigFile));
    }

    [Fact]
    public async Task Waits_no_longer_than_the_server()
    {
        await using var server = await Serve(true, s_waiting);

        var login = await Run("login", "--server", server.Urls.First());

        Assert.Equal(4, login.Exit);
        Assert.Contains("Its time is over", login.Err, StringComparison.Ordinal);
        Assert.False(File.Exists(ConfigFile));
    }

    [Fact]
    public async Task Says_so_where_nobody_signs_in()
    {
        await using var server = await ApiServer.Start();

        var login = await Run("login", "--server", server.Address.ToString());

        Assert.Equal(2, login.Exit);
        Assert.Contains("Nobody signs in", login.Err, StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private Task<CliRun> Run(params string[] args) =>
        CliRun.Of(args, "", environment: new() { ["XDG_CONFIG_HOME"] = _folder }, isTyped: true);

    /// <summary>Gives these answers in turn to whoever knows the secret; then the sign-in is over.</summary>
    private static async Task<WebApplication> Serve(bool hasIssuer, params SignInAnswer[] answers)
    {
        var left = new Queue<SignInAnswer>(answers);
        var over = new { title = "Not found", status = 404, detail = "Its time is over.", code = "NotFound" };
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        var app = builder.Build();
        app.MapPost("/api/v1/sign-ins", () => new SignInAsked
        {
            Id = "one",
            Secret = Secret,
            Code = Code,
            Page = $"/sign-in/approve?code={Code}",
            HasIssuer = hasIssuer,
            ExpiresInSeconds = 300,
            PollSeconds = 0,
        });
        app.MapPost("/api/v1/sign-ins/one", (SignInPoll poll) => poll.Secret == Secret && left.TryDequeue(out var next)
            ? Results.Json(next)
            : Results.Json(over, statusCode: 404, contentType: "application/problem+json"));
        app.MapGet("/api/v1/me", (HttpRequest request) => request.Headers.Authorization == $"Bearer {Token}"
            ? Results.Json(new { name = "ada", team = "vision", role = "submitter", key = "given" })
            : Results.Unauthorized());
        await app.StartAsync();
        return app;
    }
}
