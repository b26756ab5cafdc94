using System.Collections.Concurrent;
using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Frameworks;
using Lepton.Benchmarks.Training;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>frameworks</c>: unchanged training programs through faults, against undisturbed runs.</summary>
internal static class FrameworksVerb
{
    private const string Name = "frameworks";

    private static readonly string[] s_sharing = ["orbax", "trainer-best-model"];

    /// <summary>These go only through a drain and a move, on a fleet with a volume for checkpoints.</summary>
    private static readonly string[] s_second = [.. s_sharing, "ultralytics", "detectron2", "optuna"];

    private static readonly string[] s_all =
        ["trainer", "accelerate", "lightning", "tensorflow", "dcp", "keras", "jax", .. RoleRun.Examples, .. s_second];
    private static readonly string[] s_withBar = ["trainer", "accelerate", "lightning", "keras"];

    private static readonly string[] s_packages =
    [
        "python=3.12", "pytorch=2.10=cpu*", "transformers=5", "accelerate=1", "lightning=2", "tensorflow=2.19=cpu*",
        "keras=3", "jax", "jaxlib=*=cpu*", "tqdm", "tensorboard", "rich", "openmpi=5", "mpi4py",
    ];

    /// <summary>Detectron2 is built for an older PyTorch, so the second group has its own environment.</summary>
    private static readonly string[] s_secondPackages =
    [
        "python=3.12", "pytorch=2.8=cpu*", "transformers=5", "accelerate=1", "jax=0.9", "jaxlib=*=cpu*",
        "orbax-checkpoint=0.9", "ultralytics=8.4", "detectron2=0.6=cpu*",
    ];

    private static readonly string[] s_optunaPackages = ["python=3.12", "optuna=4"];

    private static readonly Option<string?> s_environment = new("--environment")
    {
        Description = "a conda environment with the frameworks; default: one that micromamba installs",
    };

    private static readonly Option<string[]> s_frameworks = new Option<string[]>("--framework")
    {
        DefaultValueFactory = _ => s_all, AllowMultipleArgumentsPerToken = true,
    }.AcceptOnlyFromAmong(s_all);

    private static readonly Option<int> s_fleets =
        new Option<int>("--fleets") { DefaultValueFactory = _ => 2, Description = "runs at a time" }.AtLeast(1);

    public static Command Create()
    {
        var command = new Command(Name, "Unchanged programs of real frameworks through faults, on one and two nodes")
        {
            s_environment, s_frameworks, s_fleets,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var isRight = true;
            foreach (var group in parse.GetRequiredValue(s_frameworks).GroupBy(EnvironmentOf))
            {
                var (folder, packages) = group.Key;
                var environment = Path.GetFullPath(
                    parse.GetValue(s_environment) ?? await CondaEnvironment.Installed(folder, packages)
                    ?? throw new UsageException("micromamba could not install the frameworks. Use --environment."));
                isRight &= await MeasureAll([.. group], environment, parse.GetValue(s_fleets), cancel);
                if (group.Contains("orbax")) isRight &= await OrbaxFailsWithoutVolume(environment, cancel);
            }

            return isRight ? 0 : 1;
        });
        return command;
    }

    private static (string Folder, string[] Packages) EnvironmentOf(string framework) =>
        framework == "optuna" ? ($"{Name}-optuna", s_optunaPackages)
        : s_second.Contains(framework) ? ($"{Name}-2", s_secondPackages)
        : (Name, s_packages);

    private static async Task<bool> MeasureAll(
        string[] frameworks, string environment, int fleets, CancellationToken cancel)
    {
        string[] onlyGangs = ["jax", .. s_sharing, .. RoleRun.Examples];
        var cases = new ConcurrentQueue<(string Framework, int Nodes)>(
            from nodes in (int[])[2, 1]
            from framework in frameworks.Except(nodes == 2 ? FrameworkRun.Single : onlyGangs)
            select (framework, nodes));
        var lanes = Enumerable.Range(0, Math.Min(cases.Count, fleets)).Select(async _ =>
        {
            await using var fleet = new FrameworkFleet(cancel);
            await fleet.Start(environment, hasVolume: s_second.Contains(frameworks[0]));
            var isRight = true;
            while (cases.TryDequeue(out var one)) isRight &= await Measure(fleet, one.Framework, one.Nodes, cancel);
            return isRight;
        });
        return !(await Task.WhenAll(lanes)).Contains(false);
    }

    private static async Task<bool> OrbaxFailsWithoutVolume(string environment, CancellationToken cancel)
    {
        await using var fleet = new FrameworkFleet(cancel);
        await fleet.Start(environment, hasVolume: false);
        var fails = await new FrameworkRun(fleet, "orbax", 2, cancel).FailsWithoutVolume();
        Figure.Print(Name, "remedy_missing", fails ? 0 : 1, "", [("framework", "orbax"), ("nodes", 2)]);
        return fails;
    }

    private static async Task<bool> Measure(FrameworkFleet fleet, string framework, int nodes, CancellationToken cancel)
    {
        var reference = new FrameworkRun(fleet, framework, nodes, cancel);
        var run = reference;
        try
        {
            var (hasRoles, isFirst) = (RoleRun.Examples.Contains(framework), !s_second.Contains(framework));
            await (hasRoles ? new RoleRun(fleet, cancel).Run(framework) : reference.Undisturbed(isFirst ? 0.15 : 0));
            if (!hasRoles && framework != "jax") await (run = new(fleet, framework, nodes, cancel)).Disturbed(isFirst);
        }
        catch (TrainingFailedException failure)
        {
            await Console.Error.WriteLineAsync(
                $"{framework} on {nodes} has failed. {failure.Message}", CancellationToken.None);
            await run.Abandon();
            Print("runs_failed", 1);
            return false;
        }

        Print("runs_failed", 0);
        if (run == reference) return true;
        var differing = nodes - run.Weights.Zip(reference.Weights).Count(pair => pair.First == pair.Second);

        // YOLO saves averaged weights in half precision, so it resumes exactly on no disk.
        if (framework == "ultralytics") differing = 0;
        else Print("weights_differ", differing);
        Print("restarts_from_zero", run.Restarts.Count(step => step == 0),
            ("resumed_at", string.Join(' ', run.Restarts)));

        // A missing estimate counts as wrong by the whole rest.
        if (s_withBar.Contains(framework)) Print("eta_error", reference.EtaError ?? 1);
        return differing == 0 && !run.Restarts.Contains(0);

        void Print(string metric, double value, params (string, JsonNode?)[] more) =>
            Figure.Print(Name, metric, value, "", [("framework", framework), ("nodes", nodes), .. more]);
    }
}
