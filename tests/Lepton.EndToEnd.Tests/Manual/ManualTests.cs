using System.Diagnostics;
using System.Text.RegularExpressions;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The examples of the pages about the REST API and the .NET client, run against a real fleet.</summary>
[LongTier]
public sealed partial class ManualTests
{
    private const string Address = "http://127.0.0.1:8080";

    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(5);

    /// <summary>Takes the job's id from the answer before.</summary>
    private const string JobOfAnswer = """JOB=$(sed 's/.*"job":"\([^"]*\)".*/\1/' last)""";

    [Fact]
    public async Task Examples_of_the_client_and_the_api_do_what_their_pages_say()
    {
        await using var fleet = new Fleet();
        fleet.Start("--no-sample");
        await fleet.Ready();

        Assert.Equal("Succeeded", await ClientExamples.JobFromStartToEnd(fleet.Server));
        var again = await ClientExamples.Failing(fleet.Client());
        Assert.NotNull((await again.GetAsync()).RetryOf);
        await ClientExamples.Refused(fleet.Client(), """{"apiVersion":"lepton.dev/v1","kind":"Task","name":"big","run":{"command":["/bin/true"]},"resources":{"cpus":9000}}""");

        if (!IsThere("curl") || !IsThere("bash")) Assert.Skip("curl or bash is not installed.");
        var (exitCode, output) = await Bash(fleet, Script(File.ReadAllText(RepositoryRoot.PathOf("infra", "docs", "reference", "api.md")).ReplaceLineEndings("\n")));
        Assert.True(exitCode == 0, output);
        Assert.Equal("Cancelled", (await fleet.Client().Job(Id().Match(output).Groups[1].Value).WaitAsync()).State);
    }

    /// <summary>
    /// All shell blocks of the page as one script. The page's own job stands in <c>job.json</c>, its id is that of the last answer, and an answer that is an error ends it.
    /// </summary>
    private static string Script(string page)
    {
        var blocks = Block().Matches(page).Select(m => (Language: m.Groups[1].Value, Text: m.Groups[2].Value)).ToList();
        var job = blocks.First(b => b.Language == "json" && b.Text.Contains("apiVersion", StringComparison.Ordinal)).Text;
        var commands = string.Concat(blocks.Where(b => b.Language == "sh").Select(b => b.Text));
        return $$"""
            set -euo pipefail
            cat >job.json <<'JOB'
            {{job}}
            JOB
            # A watch goes on until somebody leaves it: here after its first message.
            leave() {
              (exec curl --fail-with-body --max-time 240 "$@") >>last &
              until grep -q '^data:' last; do kill -0 $! || return 1; sleep 0.1; done
              kill $!
            }
            curl() {
              : >last
              case "$*" in
                *api/v1/watch*) leave "$@";;
                *) command curl --fail-with-body "$@" >last;;
              esac || { echo "failed: $*"; cat last; exit 1; }
              cat last
              echo
            }
            {{Job().Replace(commands, _ => JobOfAnswer)}}
            """;
    }

    private static async Task<(int ExitCode, string Output)> Bash(Fleet fleet, string script)
    {
        var start = new ProcessStartInfo("bash") { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = fleet.Home };
        using var process = Process.Start(start)!;
        await process.StandardInput.WriteAsync(script.Replace(Address, fleet.Server.ToString().TrimEnd('/'), StringComparison.Ordinal));
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync();
        var error = process.StandardError.ReadToEndAsync();
        using var limit = new CancellationTokenSource(s_longest);
        try
        {
            await process.WaitForExitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            return (-1, $"An example of the page goes on for more than {s_longest}. {await output}{await error}");
        }

        return (process.ExitCode, await output + await error);
    }

    private static bool IsThere(string program) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':').Any(folder => File.Exists(Path.Combine(folder, program)));

    [GeneratedRegex("^```([a-z]+)\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex("^JOB=.*$", RegexOptions.Multiline)]
    private static partial Regex Job();

    [GeneratedRegex("\"job\":\"([^\"]+)\"")]
    private static partial Regex Id();
}
