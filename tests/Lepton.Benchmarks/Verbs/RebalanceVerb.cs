using System.CommandLine;
using Lepton.Benchmarks.Rebalancing;

namespace Lepton.Benchmarks.Verbs;

/// <summary>
/// <c>rebalance</c>: three regions are full of work that may run anywhere; then comes work for each of them that may
/// run nowhere else. How long does it wait, by what the coordinator may do?
/// </summary>
internal static class RebalanceVerb
{
    /// <summary>All policies together end within a quarter of an hour, cleaning up included.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(14);

    private static readonly Option<int> Regions = new Option<int>("--regions")
    { DefaultValueFactory = _ => 5, Description = "4 or 5" }.AtLeast(4);
    private static readonly Option<int> Tasks = new Option<int>("--tasks")
    { DefaultValueFactory = _ => 2_000, Description = "of all kinds together" }.AtLeast(60);

    private static readonly Option<string> Policies = new Option<string>("--policies")
    {
        DefaultValueFactory = _ => string.Join(',', MovePolicy.All.Select(policy => policy.Name)),
        Description = string.Join("; ", MovePolicy.All.Select(policy => $"{policy.Name}: {policy.How}")),
    };

    public static Command Create()
    {
        var command = new Command(
            "rebalance", "Waiting of work that is bound to crowded regions, without plans, with proposals, and with plans that are carried out")
        { Regions, Tasks, Policies };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var policies = parse.GetValue(Policies)!.Split(',', StringSplitOptions.TrimEntries).Select(MovePolicy.Of).ToList();
        var crowd = new Crowd(parse.GetValue(Regions), parse.GetValue(Tasks));
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Longest);
        try
        {
            foreach (var policy in policies) await new RebalanceRun(policy, crowd).Measure(limit.Token);
            return 0;
        }
        catch (TimeoutException slow)
        {
            await Console.Error.WriteLineAsync(slow.Message, CancellationToken.None);
            return 1;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            await Console.Error.WriteLineAsync("Stopped.", CancellationToken.None);
            return 130;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync($"Not done after {Longest.TotalMinutes:0} minutes. The machine may be busy: take fewer --tasks.", CancellationToken.None);
            return 1;
        }
    }
}
