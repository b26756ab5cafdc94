using System.Collections.Concurrent;
using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Frameworks;
using Lepton.Benchmarks.Training;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>frameworks</c>: unchanged training programs through four faults, against undisturbed runs.</summary>
internal static class FrameworksVerb
{
    private const string Name = "frameworks";

    private static readonly string[] s_all =
        ["trainer", "accelerate", "lightning", "tensorflow", "dcp", "keras", "jax", .. RoleRun.Examples];
    private static readonly string[] s_withBar = ["trainer", "accelerate", "lightning", "keras"];

    private static readonly string[] s_packages =
    [
        "python=3.12", "pytorch=2.10=cpu*", "transformers=5", "accelerate=1", "lightning=2", "tensorflow=2.19=cpu*",
        "keras=3", "jax", "jaxlib=*=cpu*", "tqdm", "tensorboard", "rich", "openmpi=5", "mpi4py",
    ];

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
            var environment = parse.GetValue(s_environment) ?? await CondaEnvironment.Installed(Name, s_packages)
                ?? throw new UsageException("micromamba could not install the frameworks. Use --environment.");
            var cases = new ConcurrentQueue<(string Framework, int Nodes)>(
                from nodes in (int[])[2, 1]
                from framework in parse.GetRequiredValue(s_frameworks)
                where (framework, nodes) is not (("keras", 2) or ("jax", 1))
                where nodes == 2 || !RoleRun.Examples.Contains(framework)
                select (framework, nodes));
            var lanes = Enumerable.Range(0, Math.Min(cases.Count, parse.GetValue(s_fleets))).Select(async _ =>
            {
                await using var fleet = new FrameworkFleet(cancel);
                await fleet.Start(Path.GetFullPath(environment));
                var isRight = true;
                while (cases.TryDequeue(out var one)) isRight &= await Measure(fleet, one.Framework, one.Nodes, cancel);
                return isRight;
            });
            return (await Task.WhenAll(lanes)).Contains(false) ? 1 : 0;
        });
        return command;
    }

    private static async Task<bool> Measure(FrameworkFleet fleet, string framework, int nodes, CancellationToken cancel)
    {
        var reference = new FrameworkRun(fleet, framework, nodes, cancel);
        var run = reference;
        try
        {
            var hasRoles = RoleRun.Examples.Contains(framework);
            await (hasRoles ? new RoleRun(fleet, cancel).Run(framework) : reference.Undisturbed());
            if (!hasRoles && framework != "jax") await (run = new(fleet, framework, nodes, cancel)).Disturbed();
        }
        catch (TrainingFailedException failure)
        {
            await Console.Error.WriteLineAsync($"{framework} on {nodes} has failed. {failure.Message}");
            await run.Abandon();
            Print("runs_failed", 1);
            return false;
        }

        Print("runs_failed", 0);
        if (run == reference) return true;
        var differing = nodes - run.Weights.Zip(reference.Weights).Count(pair => pair.First == pair.Second);
        Print("weights_differ", differing);
        Print("restarts_from_zero", run.Restarts.Count(step => step == 0),
            ("resumed_at", string.Join(' ', run.Restarts)));

        // A missing estimate counts as wrong by the whole rest.
        if (s_withBar.Contains(framework)) Print("eta_error", reference.EtaError ?? 1);
        return differing == 0 && !run.Restarts.Contains(0);

        void Print(string metric, double value, params (string, JsonNode?)[] more) =>
            Figure.Print(Name, metric, value, "", [("framework", framework), ("nodes", nodes), .. more]);
    }
}
