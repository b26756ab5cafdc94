using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Fakes;

namespace Lepton.Cli.Tests.Commands;

public sealed class RunTests
{
    private const string Job = "us-east.01AAA";
    private const string Id = Job + "/0";

    private static JsonElement Sent(ApiServer server) => JsonElement.Parse(server.Lepton.Submits.Single().Body);

    /// <summary>A server on which the next job has run already.</summary>
    private static async Task<ApiServer> WithTask(string state, int? exitCode = 0, string? message = null, string log = "")
    {
        var server = await ApiServer.Start();
        server.Lepton.Tasks.Add(FakeLepton.ATask(Id, state) with { ExitCode = exitCode, Message = message });
        server.Lepton.Log(Id, 1, log, complete: true);
        return server;
    }

    [Theory]
    [InlineData("Succeeded", 0, null, 0, "")]
    [InlineData("Failed", 3, "exit code 3", 3, "exit code 3\n")]
    [InlineData("Failed", 137, "killed by signal 9", 137, "killed by signal 9\n")]
    [InlineData("Failed", 0, "declared output 'model.zip' was not written", 125, "model.zip")]
    [InlineData("Failed", null, "the input does not exist", 125, "the input does not exist")]
    [InlineData("TimedOut", 143, "its time limit of 1h passed", 125, "its time limit of 1h passed")]
    [InlineData("Cancelled", 143, "cancelled by ann", 125, "cancelled by ann")]
    public async Task Prints_what_the_program_prints_and_ends_as_it_ends(string state, int? code, string? message, int exit, string said)
    {
        await using var server = await WithTask(state, code, message, "epoch 1\nbad lr\n");
        var run = await CliRun.Of(server, "run", "-q", "--", "python", "train.py");
        Assert.Equal((exit, "epoch 1\nbad lr\n"), (run.Exit, run.Out));
        run = await CliRun.Of(server, "run", "--", "python", "train.py");
        Assert.Contains(said, run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("a\r\nb\r[lep", 0, "a\r\nb\r[lep")]
    [InlineData("a\n[lepton: 9 bytes of this log are lost]\nb", 125, "ab")]
    public async Task Succeeds_only_if_it_has_printed_every_byte(string log, int exit, string printed)
    {
        await using var server = await WithTask("Succeeded", log: log);
        var run = await CliRun.Of(server, "run", "-q", "--", "python", "export.py");
        Assert.Equal((exit, printed), (run.Exit, run.Out));
        Assert.Equal(exit != 0, run.Err.Contains("is missing from this output", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Leaves_out_the_quote_that_the_attempt_names_and_keeps_the_advice_behind_it()
    {
        const string Quote = ", after: bad lr; giving up. Sorry";
        await using var server = await WithTask("Failed", 3, $"exit code 3{Quote}. Add its package.");
        var task = server.Lepton.Tasks[0];
        server.Lepton.Tasks[0] = task with { Attempts = [task.Attempts[0] with { LogQuote = Quote }] };

        var run = await CliRun.Of(server, "run", "--", "python", "train.py");

        Assert.Contains(": exit code 3. Add its package.", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("--model m", "--args", "--", "--model", "m")]
    public async Task An_image_runs_its_entry_point_on_a_whole_node(string expected, params string[] words)
    {
        await using var server = await WithTask("Succeeded");
        string[] run = ["--server", server.Address.ToString(), "run", "--whole-node", "--image", "localhost/vllm:1"];
        Assert.Equal(0, (await CliRun.Of([.. run, .. words], "")).Exit);
        var spec = Sent(server);
        Assert.Equal(expected, string.Join(' ', spec.GetProperty("run").GetProperty("args").EnumerateArray()));
        Assert.Equal("vllm", spec.GetProperty("name").GetString());
        Assert.True(spec.GetProperty("resources").GetProperty("wholeNode").GetBoolean());
    }

    [Theory]
    [InlineData("--", "python", "train.py", "--epochs", "3")]
    [InlineData("python", "train.py", "--epochs", "3")]
    [InlineData("-q", "python", "train.py", "--epochs", "3")]
    [InlineData("--cpus", "2", "--memory=1GiB", "python", "train.py", "--epochs", "3")]
    public async Task What_follows_the_program_belongs_to_it(params string[] words)
    {
        await using var server = await WithTask("Succeeded");
        Assert.Equal(0, (await CliRun.Of(["--server", server.Address.ToString(), "run", .. words], "")).Exit);
        var command = Sent(server).GetProperty("run").GetProperty("command").EnumerateArray().Select(w => w.GetString());
        Assert.Equal(["python", "train.py", "--epochs", "3"], command);
    }

    [Theory]
    [InlineData("--gpus H100:2", "{\"resources\":{\"gpus\":\"H100:2\"}}")]
    [InlineData("--cpus 2 --memory 16GiB", "{\"resources\":{\"cpus\":\"2\",\"memory\":\"16GiB\"}}")]
    [InlineData("--name a --queue train --priority 7 --time-limit 2h", "{\"name\":\"a\",\"queue\":\"train\",\"priority\":7,\"timeLimit\":\"2h\"}")]
    [InlineData("--region us-east --region eu-west", "{\"placement\":{\"regions\":[\"us-east\",\"eu-west\"]}}")]
    [InlineData("--env A=b=c -e HOME -l team=nlp", "{\"run\":{\"env\":{\"A\":\"b=c\",\"HOME\":\"/home/me\"}},\"labels\":{\"team\":\"nlp\"}}")]
    [InlineData("--image python:3 --workdir /srv --outputs *.zip", "{\"run\":{\"image\":\"python:3\",\"workdir\":\"/srv\"},\"outputs\":[\"*.zip\"]}")]
    [InlineData("--array 3", "{\"kind\":\"TaskArray\",\"array\":{\"count\":3}}")]
    [InlineData("--gang 4", "{\"kind\":\"Gang\",\"gang\":{\"size\":4}}")]
    [InlineData("--set retry.max=7", "{\"retry\":{\"max\":7}}")]
    public async Task Options_are_fields_of_the_spec(string options, string expected)
    {
        await using var server = await WithTask("Succeeded");
        string[] words = ["run", "--server", server.Address.ToString(), .. options.Split(' '), "--", "true"];
        Assert.Equal(0, (await CliRun.Of(words, "", environment: new() { ["HOME"] = "/home/me" })).Exit);
        AssertHolds(JsonElement.Parse(expected), Sent(server));
    }

    private static void AssertHolds(JsonElement expected, JsonElement actual)
    {
        if (expected.ValueKind != JsonValueKind.Object) Assert.Equal(expected.GetRawText(), actual.GetRawText());
        else foreach (var field in expected.EnumerateObject()) AssertHolds(field.Value, actual.GetProperty(field.Name));
    }

    [Fact]
    public async Task Braces_are_passed_on_as_they_were_typed_and_one_text_is_for_a_shell()
    {
        await using var server = await WithTask("Succeeded");
        await CliRun.Of(server, "run", "-e", "A=${index}", "--", "sh", "-c", "echo ${HOME}");
        await CliRun.Of(server, "run", "--", "echo ${HOME} | wc");
        var sent = server.Lepton.Submits.Select(s => JsonElement.Parse(s.Body).GetProperty("run")).ToList();
        Assert.Equal(("echo $${HOME}", "$${index}"), (sent[0].GetProperty("command")[2].GetString(), sent[0].GetProperty("env").GetProperty("A").GetString()));
        Assert.Equal("echo ${HOME} | wc", sent[1].GetProperty("script").GetString());
    }

    [Theory]
    [InlineData("lepton run has no option '--memroy'. Did you mean '--memory'?", "--memroy", "1GiB", "--", "true")]
    [InlineData("COMMAND", "--cpus", "2")]
    [InlineData("--priority", "--priority", "900", "--", "true")]
    [InlineData("--array and --gang", "--array", "2", "--gang", "2", "--", "true")]
    [InlineData("no variable NOSUCH is set", "--env", "NOSUCH", "--", "true")]
    [InlineData("-o json means nothing here", "-o", "json", "--", "true")]
    [InlineData("did you mean cpus?", "--set", "resources.cpuz=1", "--", "true")]
    [InlineData("No server answers", "--", "true")]
    public async Task What_goes_wrong_here_has_a_code_of_its_own(string said, params string[] words)
    {
        var run = await CliRun.Of(["run", "--server", "http://127.0.0.1:1", .. words], "");
        Assert.Equal((125, ""), (run.Exit, run.Out));
        Assert.Contains(said, run.Err, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_field_that_the_server_refuses_is_named_as_it_was_typed()
    {
        await using var server = await ApiServer.Start();
        server.Lepton.FailingBodies["16XB"] = LeptonException.Of(
            ProblemCodes.InvalidSpec, "resources.memory: \"16XB\" is not a size. For example 40GiB.", "The schema is elsewhere.",
            [new ProblemError { Path = "resources.memory", Message = "resources.memory: \"16XB\" is not a size.", Hint = "For example 40GiB." }]);
        var run = await CliRun.Of(server, "run", "--memory", "16XB", "--", "true");
        Assert.Equal((125, "error: --memory: \"16XB\" is not a size. For example 40GiB.\n"), (run.Exit, run.Err));
    }

    [Fact]
    public async Task Detached_it_prints_the_id_and_says_how_to_come_back()
    {
        await using var server = await ApiServer.Start();
        var run = await CliRun.Of(server, "run", "-d", "--", "sleep", "60");
        Assert.Equal((0, $"{Job}\n"), (run.Exit, run.Out));
        Assert.Contains($"lepton logs -f {Job}", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("y\n", true, 1)]
    [InlineData("\n", true, 0)]
    [InlineData("", true, 0)]
    [InlineData("y\n", false, 0)]
    public async Task Interrupted_it_says_how_to_come_back_and_asks_a_person_whether_to_cancel(string answer, bool mayAsk, int cancels)
    {
        await using var server = await ApiServer.Start();
        server.Lepton.Tasks.Add(FakeLepton.ATask(Id, "Running"));
        server.Lepton.Log(Id, 1, "one\n", complete: false);
        using var keys = new CancellationTokenSource();
        var reads = 0;
        server.Lepton.BeforeLogRead = () =>
        {
            if (++reads == 2) keys.Cancel();
            if (server.Lepton.Cancels.Count == 0) return;
            server.Lepton.Tasks[0] = FakeLepton.ATask(Id, "Cancelled");
            server.Lepton.Log(Id, 1, "one\nsaved\n", complete: true);
        };
        var run = await CliRun.Of(["run", "--server", server.Address.ToString(), "--", "python", "train.py"], answer, interrupted: keys.Token, mayAsk: mayAsk);
        Assert.Equal((130, cancels), (run.Exit, server.Lepton.Cancels.Count));
        Assert.Equal(cancels == 0 ? "one\n" : "one\nsaved\n", run.Out);
        Assert.Contains($"lepton logs -f {Job}", run.Err, StringComparison.Ordinal);
        Assert.Equal(mayAsk, run.Err.Contains("Cancel it? [y/N]", StringComparison.Ordinal));
        Assert.DoesNotContain("error:", run.Err, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("true", "true")]
    [InlineData("/usr/bin/My_Prog.sh", "my-prog")]
    [InlineData("...", "run")]
    public async Task Is_named_after_the_program(string program, string name)
    {
        await using var server = await WithTask("Succeeded");
        await CliRun.Of(server, "run", "--", program);
        Assert.Equal(name, Sent(server).GetProperty("name").GetString());
    }
}
