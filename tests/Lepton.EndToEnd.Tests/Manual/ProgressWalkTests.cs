using System.Text.RegularExpressions;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The walk of the page about progress, with real processes on emulated GPUs of two speeds.</summary>
[LongTier]
public sealed class ProgressWalkTests
{
    [Fact]
    public async Task The_second_job_takes_the_faster_model_and_a_short_job_overtakes_a_long_one()
    {
        var lines = new Queue<string[]>(
            from line in File.ReadLines(RepositoryRoot.PathOf("infra", "docs", "guides", "progress.md"))
            where line.StartsWith("lepton ", StringComparison.Ordinal)
            select line.Split('#')[0].Trim().Split(' ')[1..]);
        await using var fleet = new Fleet();
        fleet.StartUp(lines.Dequeue()[1..]);
        await fleet.Ready(1);

        await Next("Succeeded");
        await Next("Succeeded");
        await Until(@"\Astarts at step 0 on .*H100.*\s*\z");

        await Next("shortestFirst");
        await Next("us-east");
        await Until(@"long +Active .* \d+% +[\d.]+/s +\d+[mh]");

        await Next("Succeeded");
        await Until("starts at step [1-9]");
        await Until(@"progress: step [\d,]+ of 40,000 \(\d+%\), [\d.]+ steps/s, ends in ");
        Assert.Empty(lines);

        async Task Next(string expected)
        {
            var (exit, output, error) = await CommandLine.Run(fleet, RepositoryRoot.PathOf(), lines.Dequeue());
            Assert.True(exit == 0 && Regex.IsMatch(output + error, expected), output + error);
        }

        Task Until(string expected)
        {
            var (line, said) = (lines.Dequeue(), "");
            return Fleet.Eventually(expected, fleet.Client(), _ => Ask(), () => $"{said}\n{fleet.Output}");

            async Task<bool> Ask()
            {
                var (_, output, error) = await CommandLine.Run(fleet, RepositoryRoot.PathOf(), line);
                said = output + error;
                return Regex.IsMatch(output, expected);
            }
        }
    }
}
