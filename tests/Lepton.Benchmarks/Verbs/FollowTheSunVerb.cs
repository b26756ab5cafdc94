using System.CommandLine;
using System.Text.Json.Nodes;
using Lepton.Benchmarks.Serving;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>follow-the-sun</c>: what batch work gains when a service scales with the day of each region.</summary>
internal static class FollowTheSunVerb
{
    private const string Bench = "follow-the-sun";

    private static readonly Option<int> s_hours = new Option<int>("--hours")
    {
        DefaultValueFactory = _ => 24, Description = "how much of the day is simulated",
    }.AtLeast(1);

    private static readonly Option<int> s_loading = new Option<int>("--loading")
    {
        DefaultValueFactory = _ => 120, Description = "seconds until a new replica is ready",
    }.AtLeast(0, 1000);

    public static Command Create()
    {
        var command = new Command("follow-the-sun", "A simulated day of a service in three regions beside batch work")
        {
            s_hours, s_loading,
        };
        command.SetAction(parse =>
        {
            var (hours, loading) = (parse.GetValue(s_hours), parse.GetValue(s_loading));
            var own = Measure("own-peak", scales: false, hours, loading);
            Figure.Print(Bench, "batch_ratio", Measure(Bench, scales: true, hours, loading) / own, "ratio");
        });
        return command;
    }

    /// <returns>The GPU hours that batch work got, and did not lose by preemption.</returns>
    private static double Measure(string policy, bool scales, int hours, int loading)
    {
        var day = new ServiceDay(scales, TimeSpan.FromSeconds(loading));
        day.Run(TimeSpan.FromHours(hours));
        (string, JsonNode?)[] fields = [("policy", policy), ("hours", hours), ("loading_s", loading)];
        Figure.Print(
            Bench, "batch_gpu_hours", Math.Round(day.Use.KeptHours, 1), "h",
            [.. fields, ("lost_hours", Math.Round(day.Use.LostHours, 1)), ("preemptions", day.Use.Preemptions)]);
        Figure.Print(
            Bench, "requests_refused", Math.Round(day.Refused), "requests",
            [.. fields, ("requests", Math.Round(day.Requests)), ("served_elsewhere", Math.Round(day.Forwarded))]);
        return day.Use.KeptHours;
    }
}
