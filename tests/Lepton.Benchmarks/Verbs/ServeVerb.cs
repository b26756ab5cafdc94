using System.CommandLine;
using Lepton.Benchmarks.Serving;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>serve</c>: what the way to a replica costs, and what requests lose in changes and failures.</summary>
internal static class ServeVerb
{
    private static readonly string[] s_all =
    [
        "cost", "streams", "zero", "prefix", "one-fails", "one-hangs", "bad-revision", "all-die", "update",
        "scale-down", "drain", "saturated", "silo-away", "region",
    ];

    private static readonly Option<string[]> s_cases = new Option<string[]>("--case")
    {
        DefaultValueFactory = _ => [.. s_all, .. GlobalServing.Cases],
        AllowMultipleArgumentsPerToken = true, Description = "what is measured",
    }.AcceptOnlyFromAmong([.. s_all, .. GlobalServing.Cases]);

    private static readonly Option<int> s_seconds = new Option<int>("--seconds")
    {
        DefaultValueFactory = _ => 60, Description = "how long the silo is saturated or away",
    }.AtLeast(1);

    private static readonly Option<bool> s_global = new("--global")
    {
        Description = "three regions behind HAProxy, and then the case `cost`",
    };

    public static Command Create()
    {
        var command = new Command("serve", "Services on real silos and agents; needs nginx, wrk and llama-server")
        {
            s_cases, s_seconds, s_global,
        };
        command.SetAction(async (parse, cancel) =>
        {
            var cases = s_all.Intersect(parse.GetRequiredValue(s_cases)).ToList();
            if (parse.GetValue(s_global) || cases is [])
            {
                Tools.Require("haproxy", "nginx", "wrk");
                await GlobalServing.Measure(parse.GetRequiredValue(s_cases), cancel);
                cases.RemoveAll(name => name != "cost");
                if (cases is []) return;
            }

            if (cases.Intersect(["cost", "zero", "all-die", "saturated"]).Any()) Tools.Require("nginx", "wrk");
            if (cases.Contains("prefix")) Tools.Require("llama-server");
            await using var fleet = await ServingFleet.Start(cancel);
            foreach (var name in cases)
            {
                await using var service = new BenchService(fleet, name, cancel);
                await Measure(name, service, TimeSpan.FromSeconds(parse.GetValue(s_seconds)));
            }
        });
        return command;
    }

    private static Task Measure(string name, BenchService service, TimeSpan length) => name switch
    {
        "cost" => ProxyCost.Measure(service),
        "streams" => OpenStreams.Measure(service),
        "zero" => FromZero.Measure(service),
        "prefix" => PrefixRouting.Measure(service),
        "one-fails" => SickReplicas.OneOfFour(service, "error"),
        "one-hangs" => SickReplicas.OneOfFour(service, "hang"),
        "bad-revision" => SickReplicas.BadRevision(service),
        "all-die" => SickReplicas.AllDie(service),
        "update" => Changes.Update(service),
        "scale-down" => Changes.ScaleDown(service),
        "drain" => Changes.Drain(service),
        "saturated" => Failures.Saturate(service, length),
        "silo-away" => Failures.LoseSilo(service, length),
        _ => Failures.LoseRegion(service),
    };
}
