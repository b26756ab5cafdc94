using Lepton.Cloud.Commands;
using Lepton.Model;

namespace Lepton.Cloud.Tests.Commands;

public sealed class CommandProviderTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-command-").FullName;
    private readonly MachineOrder _order = Orders.Of(Orders.NewScope(), "gpu-1");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("""echo '{"outcome": "ok", "more": 1}'""", "Ok", "")]
    [InlineData("""printf '%s' '{"outcome": "quota", "message": "8\nof \u001b8"}'""", "Quota", "8 of 8")]
    [InlineData("""echo '{"outcome": "refused", "message": "no image"}'""", "Refused", "no image")]
    [InlineData("""echo '{"outcome": "ok"}'; echo broken >&2; exit 3""", "Unknown", "exited with 3. broken")]
    [InlineData("""echo '{"outcome": "fine"}'""", "Unknown", "'fine' is not ok")]
    [InlineData("""echo Created; echo '{"outcome": "ok"}'""", "Unknown", "did not print one JSON answer")]
    [InlineData("echo null", "Unknown", "did not print one JSON answer")]
    [InlineData("true", "Unknown", "did not print one JSON answer")]
    [InlineData("head -c 9000000 /dev/zero", "Unknown", "did not print one JSON answer")]
    public async Task Only_a_clear_answer_counts(string script, string outcome, string words)
    {
        var answer = await Running(script).Launch(_order, CancellationToken.None);

        Assert.Equal(outcome, $"{answer.Outcome}");
        Assert.Contains(words, answer.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"outcome": "ok"}""")]
    [InlineData("""{"outcome": "ok", "machines": [null]}""")]
    [InlineData("""{"outcome": "ok", "machines": [{"name": "gpu-1"}, {"id": "i-2"}]}""")]
    [InlineData("""{"outcome": "ok", "machines": [{"name": "eu-west/n01"}]}""")]
    [InlineData("""{"outcome": "refused", "machines": []}""")]
    public async Task What_is_not_a_whole_list_is_none(string text)
    {
        var reply = await Running("""printf '%s' "$0" """, text).List(_order.Scope, CancellationToken.None);

        Assert.NotEqual(ProviderOutcome.Ok, Assert.IsType<ProviderAnswer>(reply).Outcome);
    }

    [Theory]
    [InlineData("""[{"type": "p5", "zone": "a", "spotUsdPerHour": 1.25}]""", "p5 a 1250000")]
    [InlineData("""[null, {"type": "p5", "spotUsdPerHour": 2}, {"type": "p5", "spotUsdPerHour": 3}]""", "p5  2000000")]
    [InlineData("""[{"type": "p5", "spotUsdPerHour": "1"}, {"type": "p5", "spotUsdPerHour": -1}, {}]""", "")]
    [InlineData("""[{"type": "p5", "spotUsdPerHour": 1e999}]""", "")]
    [InlineData("7", null)]
    public async Task A_list_may_report_spot_prices_and_never_fails_for_them(string prices, string? read)
    {
        var text = $$"""{"outcome": "ok", "machines": [], "prices": {{prices}}}""";

        var reply = await Running("""printf '%s' "$0" """, text).List(_order.Scope, CancellationToken.None);

        var list = Assert.IsType<MachineList>(reply).SpotPrices;
        var said = list.OrEmpty().Select(price => $"{price.Type} {price.Zone} {price.UsdMicrosPerHour}");
        Assert.Equal(read, list.IsDefault ? null : string.Concat(said));
    }

    [Fact]
    public async Task A_command_that_repeats_its_request_does_not_give_the_invitation_away()
    {
        var answer = await Running("cat >&2; exit 1").Launch(_order, CancellationToken.None);

        Assert.Contains("#node.us-east.gpu-1.***", answer.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(Orders.SecretOf(_order), $"{answer} {_order}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Arguments_stay_text()
    {
        const string Word = "$(touch x); `touch x` 'a b' *";

        await Running("""printf '%s' "$0" >said""", Word).Launch(_order, CancellationToken.None);

        Assert.Equal(Word, await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_folder))));
    }

    [Fact]
    public async Task A_program_that_is_not_there_is_named()
    {
        var answer = await new CommandProvider(new("./none.sh", [], _folder)).Launch(_order, CancellationToken.None);

        Assert.Equal(ProviderOutcome.Refused, answer.Outcome);
        Assert.Contains($"{_folder}/none.sh cannot be started", answer.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cancelled_call_ends_the_command_and_its_children()
    {
        using var cancel = new CancellationTokenSource();
        var call = Running("sleep 600 & echo $! >new && mv new child; wait").Launch(_order, cancel.Token);
        await Until(() => File.Exists($"{_folder}/child"));
        var child = (await File.ReadAllTextAsync($"{_folder}/child")).Trim();

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => call);
        await Until(() => !Directory.Exists($"/proc/{child}/cwd"));
    }

    [Fact]
    [IntegrationTier]
    public async Task A_child_that_keeps_the_pipes_open_does_not_hold_the_answer_back()
    {
        var script = """(while [ -d "$0" ]; do sleep 0.1; done) & echo '{"outcome": "ok"}'""";

        var answer = await Running(script, _folder).Launch(_order, CancellationToken.None);

        Assert.Equal(ProviderOutcome.Ok, answer.Outcome);
    }

    private static async Task Until(Func<bool> holds)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(4));
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (!holds()) await pace.WaitForNextTickAsync(limit.Token);
    }

    private CommandProvider Running(string script, string word = "") => new(new("sh", ["-c", script, word], _folder));
}
