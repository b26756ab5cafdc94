using System.Collections.Immutable;
using System.Text;
using Lepton.Agent.Keeping;
using Lepton.Agent.Tests.Containers;
using Lepton.Agent.Tests.Kit;
using Lepton.Model;

namespace Lepton.Agent.Tests.Keeping;

/// <summary>A secret that a task prints reaches neither its log nor the message about its end.</summary>
public sealed class SecretMaskTests
{
    private const string Token = "hf_correct=horse";
    private const string Waits = "echo r >ready; while [ ! -e go ]; do sleep 0.05; done 2>/dev/null";

    [Theory]
    [InlineData("a hunter22 b hunter22", "a *** b ***", "hunter22")]
    [InlineData("hunhunter22 hunter2", "hun*** hunter2", "hunter22")]
    [InlineData("<pässwört>", "<***>", "pässwört\r\n")]
    [InlineData("<abcdefghij>", "<***>", "abcdefg", "defghij")]
    [InlineData("<abcdefgh> <abcdefg>", "<***> <***g>", "abcdef", "abcdefgh")]
    [InlineData("first-line\nab\nsecond-line. second-line", "***. ***", "first-line\nab\nsecond-line")]
    [InlineData(""" "a\"b\/c+d é" "a\u0022b/c\u002Bd \u00E9" """, """ "***" "***" """, "a\"b/c+d é")]
    [InlineData("a%22b/c%2Bd+%C3%A9 a%22b%2fc%2bd%20%c3%a9", "*** ***", "a\"b/c+d é")]
    [InlineData(@"\u003cb\u0026\ud83d\ude00\u003e, %3Cb%26%F0%9F%98%80%3E", "***, ***", "<b&😀>")]
    [InlineData(@"a\\%25b\ a\\\\%25b\\ a%5C%5C%2525b%5C", "*** *** ***", @"a\\%25b\")]
    [InlineData(@"[ab\ncd\r\nef]", "[***]", "ab\ncd\r\nef")]
    [InlineData("c2U/Pz8+Pj5jcmV0 c2U_Pz8-Pj5jcmV0 c2U%2FPz8%2BPj5jcmV0", "*** *** ***", "se???>>>cret")]
    [InlineData("dXNlcjpodW50ZXIyMg== YWRhOmh1bnRlcjIy", "dXNlcjp***g== YWRhOm***", "hunter22")]
    [InlineData("aGZfY29ycmVj\ndD1ob3JzZQ== aG\r\nZfY29ycmVjdD1ob3JzZQ==", "***Q== aG\r\nZf***Q==", Token)]
    [InlineData("100% \\u00 %4 hunter2%", "100% \\u00 %4 hunter2%", "hunter2!")]
    [InlineData("true is 1", "true is 1", "true", "1", "")]
    public void Hides_the_same_however_the_text_is_cut(string printed, string shown, params string[] secrets)
    {
        var bytes = Encoding.UTF8.GetBytes(printed);
        for (var size = 1; size <= bytes.Length; size++)
        {
            var (mask, log) = (new SecretMask(secrets), new List<byte>());
            foreach (var chunk in bytes.Chunk(size)) log.AddRange(mask.Take(chunk));
            log.AddRange(mask.Take([], isLast: true));
            Assert.Equal(shown, Encoding.UTF8.GetString([.. log]));
        }
    }

    [Fact]
    public void Holds_back_only_what_may_begin_a_secret() =>
        Assert.Equal("step 1 ", Encoding.UTF8.GetString(new SecretMask([Token]).Take("step 1 hf"u8)));

    [Fact]
    public void Holds_back_no_whole_line_that_ends_like_the_start_of_a_secret_in_Base64() =>
        Assert.Equal("data\n", Encoding.UTF8.GetString(new SecretMask([Token]).Take("data\n"u8)));

    [Fact]
    public async Task Log_and_message_of_a_failed_task_have_stars()
    {
        await using var bench = new Bench();
        var assignment = WithToken(bench, "printf $TOKEN | wc -c; printf 'refused %s of hf' $TOKEN; exit 127");

        var end = await bench.Run(assignment);

        Assert.Equal("16\nrefused *** of hf", bench.Data.Log(assignment.Attempt));
        Assert.Contains("refused ***", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_gets_the_secret_and_the_command_line_of_its_engine_does_not()
    {
        using var engine = new FakeEngine("img");
        await using var bench = new Bench(containers: engine.Of);
        var assignment = WithToken(bench, "echo $(printf $TOKEN | wc -c) $TOKEN", "img");

        await bench.Run(assignment);

        Assert.Equal("16 ***\n", bench.Data.Log(assignment.Attempt));
        Assert.Contains(engine.Calls, call => call.Contains("--env TOKEN ", StringComparison.Ordinal));
        Assert.DoesNotContain(engine.Calls, call => call.Contains(Token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_agent_leaves_out_what_is_printed_after_the_keeper_was_killed()
    {
        await using var bench = new Bench();
        var keeper = await bench.Keepers.Begin();
        var assignment = WithToken(bench, $"trap 'echo $TOKEN; exit 0' TERM; {Waits}");
        bench.Host.Start(assignment);
        await bench.Reports.HasStarted(assignment.Attempt);
        await Within.Line(bench.InTask(assignment.Attempt, "work/ready"));

        Native.Kill(keeper.Pid, Native.SigKill);

        await bench.Reports.HasEnded(assignment.Attempt);
        Assert.Equal(LogPipe.LeftOut, bench.Data.Log(assignment.Attempt));
    }

    [Fact]
    public async Task The_guard_leaves_out_what_is_printed_after_keeper_and_agent_were_killed()
    {
        await using var bench = new Bench();
        var (keeper, attempt) = (await bench.Keepers.Begin(), bench.NewAttempt());
        await bench.Launch(attempt, TimeSpan.Zero, "sh", "-c", $"{Waits}; seq 300000; echo d >done");
        LogPipe.MarkSecrets(bench.TaskFolder(attempt));
        bench.Keepers.Dispose();

        Native.Kill(keeper.Pid, Native.SigKill);
        await File.WriteAllTextAsync(bench.InTask(attempt, "go"), "");

        await Within.Line(bench.InTask(attempt, "done"));
        Assert.Equal(LogPipe.LeftOut, await File.ReadAllTextAsync(bench.InTask(attempt, "log")));
    }

    private static Assignment WithToken(Bench bench, string script, string? image = null)
    {
        bench.Data.SecretValues["TOKEN"] = Token;
        var secrets = ImmutableSortedDictionary<string, string>.Empty.Add("TOKEN", "token");
        return bench.Assignment(["sh", "-c", script], t => t with { Secrets = secrets, Image = image });
    }
}
