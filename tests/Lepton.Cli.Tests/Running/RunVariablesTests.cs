using System.Text.Json;
using Lepton.Cli.Running;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Running;

public sealed class RunVariablesTests
{
    [Theory]
    [InlineData("HF_TOKEN", "abc123")]
    [InlineData("HUGGING_FACE_HUB_TOKEN", "made-up")]
    [InlineData("WANDB_API_KEY", "0123456789abcdef0123456789abcdef01234567")]
    [InlineData("WANDB_KEY", "0123456789abcdef0123456789abcdef01234567")]
    [InlineData("AWS_SECRET_ACCESS_KEY", "/madeUp/madeUp+0")]
    [InlineData("PGPASSWORD", "1234")]
    [InlineData("db_pass", "made up")]
    [InlineData("MYSQL_PWD", "made up")]
    [InlineData("DATABASE_URL", "postgres://me:made-up@db/x")]
    [InlineData("STORAGE", "AccountName=a;AccountKey=bWFkZS11cA==")]
    [InlineData("HUB", "hf_madeUpMadeUpMadeUpMadeUp")]
    [InlineData("X", "q7Made2Up9Made4Up1Made8Up3x")]
    public void A_token_is_known_by_its_name_or_its_value(string name, string value) =>
        Assert.True(Tokens.IsToken(name, value));

    [Theory]
    [InlineData("LD_LIBRARY_PATH", "/usr/local/cuda-12.4/lib64:/opt/X11/lib")]
    [InlineData("OMP_NUM_THREADS", "8")]
    [InlineData("TOKENIZERS_PARALLELISM", "false")]
    [InlineData("TOKENIZER", "bert-base-uncased")]
    [InlineData("MAX_TOKENS", "512")]
    [InlineData("TOKEN_BUDGET", "2000000")]
    [InlineData("EOS_TOKEN", "<|endoftext|>")]
    [InlineData("HF_HUB_DISABLE_IMPLICIT_TOKEN", "1")]
    [InlineData("HF_TOKEN", "")]
    [InlineData("HF_TOKEN_PATH", "/run/hub/token")]
    [InlineData("GOOGLE_APPLICATION_CREDENTIALS", "/etc/gcp/account.json")]
    [InlineData("SORT_KEY", "created_at")]
    [InlineData("S3_KEY", "data/2026/train-0001.csv")]
    [InlineData("PWD", "/home/me/project")]
    [InlineData("MODEL", "meta-llama/Llama-3.1-8B-Instruct")]
    [InlineData("GIT_COMMIT", "0123456789abcdef0123456789abcdef01234567")]
    [InlineData("PIP_INDEX_URL", "https://mirror.example.org:8443/simple")]
    public void An_ordinary_value_is_none(string name, string value) => Assert.False(Tokens.IsToken(name, value));

    [Theory]
    [InlineData("run", "-d", "-e", "HF_TOKEN")]
    [InlineData("run", "-d", "-e", "HF_TOKEN=made-up-token", "--grid", "lr=1,2")]
    [InlineData("map", "-d", "-e", "HF_TOKEN", "--count", "3")]
    public async Task A_token_is_stored_under_one_name_and_the_spec_has_only_that(params string[] words)
    {
        await using var server = await ApiServer.Start();

        await Run(server, words);
        var run = await Run(server, words);

        var secret = Assert.Single(server.Lepton.SetSecrets.Distinct());
        Assert.Equal("made-up-token", secret.Value);
        Assert.All(server.Lepton.Submits, submit =>
        {
            var sent = JsonElement.Parse(submit.Body).GetProperty("run");
            Assert.Equal(secret.Name, sent.GetProperty("secrets").GetProperty("HF_TOKEN").GetString());
            Assert.Equal("""{"MAX_TOKENS":"512"}""", sent.GetProperty("env").GetRawText());
            Assert.DoesNotContain(secret.Value, submit.Body + run.Out + run.Err, StringComparison.Ordinal);
        });
        Assert.Equal((0, 2), (run.Exit, server.Lepton.Submits.Count));
    }

    [Fact]
    public async Task A_dry_run_stores_nothing()
    {
        await using var server = await ApiServer.Start();

        var run = await Run(server, "map", "--dry-run", "-e", "HF_TOKEN", "--count", "3");

        Assert.Contains("HF_TOKEN would be passed as a secret", run.Err, StringComparison.Ordinal);
        Assert.Empty(server.Lepton.SetSecrets);
    }

    private static Task<CliRun> Run(ApiServer server, params string[] words) => CliRun.Of(
        ["--server", server.Address.ToString(), .. words, "-e", "MAX_TOKENS", "--", "true"],
        "",
        environment: new() { ["HF_TOKEN"] = "made-up-token", ["MAX_TOKENS"] = "512" });
}
