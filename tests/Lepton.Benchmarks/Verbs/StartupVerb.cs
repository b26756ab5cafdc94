using System.CommandLine;
using Lepton.Benchmarks.EndToEnd;
using Lepton.Benchmarks.LongRuns;
using Lepton.Benchmarks.Startup;
using Lepton.Cli.Drills;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>startup</c>: the CPU time of the compiled release against that of the plain build, in turns.</summary>
internal static class StartupVerb
{
    private static readonly Option<int> s_turns =
        new Option<int>("--turns") { DefaultValueFactory = _ => 5 }.AtLeast(1);

    private static readonly Option<int> s_tasks =
        new Option<int>("--tasks") { DefaultValueFactory = _ => 10_000, Description = "of each array" }.AtLeast(100);

    private static readonly Option<int> s_warm =
        new Option<int>("--warm") { DefaultValueFactory = _ => 3, Description = "arrays that warm a silo" }.AtLeast(0);

    public static Command Create()
    {
        var command = new Command("startup", "The compiled release against the plain build")
        {
            s_turns, s_tasks, s_warm,
        };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var (turns, tasks) = (parse.GetValue(s_turns), parse.GetValue(s_tasks));
        await using var folder = new DrillFolder(Directory.CreateTempSubdirectory("lepton-bench-").FullName);
        await Console.Error.WriteLineAsync(
            "Preparing the release. Without LEPTON_TEST_RELEASE, that takes minutes.", CancellationToken.None);
        await ReleaseFiles.Unpack(folder.Path);
        ClearRuntimeSettings();
        await using var release = new MeasuredBuild(folder.Path, dll => [Path.ChangeExtension(dll, null)]);
        await using var plain = new MeasuredBuild(Path.GetDirectoryName(BuiltPrograms.Cli)!, dll => ["dotnet", dll]);

        await Compare("up_ratio", build => build.Up(cancel));
        foreach (var build in new[] { plain, release })
        {
            await build.StartRegion(cancel);
            for (var i = 0; i < parse.GetValue(s_warm); i++) await build.ArrayTask(tasks, cancel);
        }

        await Compare("steady_ratio", build => build.ArrayTask(tasks, cancel));
        await Compare("command_ratio", build => build.Jobs(cancel));
        return 0;

        async Task Compare(string metric, Func<MeasuredBuild, Task<double>> measure)
        {
            var (ours, theirs, load) = (new double[turns], new double[turns], ProcessTimes.Load());
            for (var turn = 0; turn < turns; turn++)
            {
                if (turn % 2 == 0) theirs[turn] = await measure(plain);
                ours[turn] = await measure(release);
                if (turn % 2 != 0) theirs[turn] = await measure(plain);
            }

            var ratios = ours.Zip(theirs, (a, b) => a / b).ToArray();
            Figure.Print("startup", metric, Median(ratios), "ratio",
            [
                ("release_cpu_ms", Median(ours)), ("plain_cpu_ms", Median(theirs)), ("turns", turns),
                ("least", Math.Round(ratios.Min(), 3)), ("most", Math.Round(ratios.Max(), 3)), ("load_at_start", load),
            ]);
        }
    }

    private static double Median(double[] values) => Math.Round(values.Order().ElementAt(values.Length / 2), 3);

    /// <summary>Both builds run as they are shipped, whatever the caller has set for the runtime.</summary>
    private static void ClearRuntimeSettings()
    {
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
        {
            if (name.Split('_')[0] is "DOTNET" or "COMPlus") Environment.SetEnvironmentVariable(name, null);
        }
    }
}
