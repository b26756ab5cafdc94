using Lepton.Client;
using Lepton.Client.Wire;
using Microsoft.Extensions.Hosting;

namespace Lepton.EndToEnd.Tests.Manual;

/// <summary>The examples of the page about the .NET client, word for word: the tests of the house compare, and <see cref="ManualTests"/> runs them.</summary>
internal static class ClientExamples
{
    public static async Task<string> JobFromStartToEnd(Uri server)
    {
        var lepton = new HttpLepton(server);      // http://127.0.0.1:8080

        var job = await lepton.StartAsync(new LeptonSpec("squares")
        {
            Array = 3,
            Run = new() { Script = "echo $((LEPTON_INDEX * LEPTON_INDEX))" },
            Resources = new() { Cpus = 0.5, Memory = "64MiB" },
        });
        await foreach (var line in job.LinesAsync()) Console.WriteLine($"{line.Task}: {line.Text}");
        var ended = await job.WaitForSuccessAsync();
        Console.WriteLine($"{ended.Name}: {ended.State}");      // squares: Succeeded
        await InAnotherProcess(lepton, job.Id);
        await WhyDoesItWait(lepton, job);
        return ended.State;
    }

    public static async Task<JobHandle> Failing(ILepton lepton)
    {
        var job = await lepton.StartAsync(new LeptonSpec("fails")
        {
            Run = new() { Script = "exit 3" },
            Resources = new() { Cpus = 0.5, Memory = "64MiB" },
        });
        try
        {
            await job.WaitForSuccessAsync();
        }
        catch (JobFailedException failed)
        {
            foreach (var attempt in failed.Tasks.SelectMany(t => t.Attempts))
            {
                Console.WriteLine($"{attempt.Number} on {attempt.Node}: {attempt.End}, exit code {attempt.ExitCode}. {attempt.Message}");
            }

            job = await job.RetryAsync(new RetryOptions(OnlyFailed: true));
        }

        return job;
    }

    public static async Task Refused(ILepton lepton, string specJson)
    {
        try
        {
            await lepton.SubmitAsync(specJson, new SubmitOptions(IdempotencyKey: "nightly-2026-12-17"));
        }
        catch (LeptonException refused) when (refused.Code == ProblemCodes.NeverFits)
        {
            Console.WriteLine($"{refused.Message} {refused.Problem.Hint}");
        }
    }

    public static IHost Services()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddLeptonClient(new Uri("http://127.0.0.1:8080"));
        return builder.Build();
    }

    public static IHost ServicesInARegion()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddLeptonClient("us-east", "127.0.0.1:30001");
        return builder.Build();
    }

    public static IHost ServicesInThePrivateNetwork(string key)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddLeptonClient("us-east", "10.0.0.11:30001", key, "authority.pem");
        return builder.Build();
    }

    private static async Task InAnotherProcess(HttpLepton lepton, string id)
    {
        var again = lepton.Job(id);
        await foreach (var now in again.WatchAsync()) Console.WriteLine($"{now.State}: {now.Groups[0].Succeeded} of {now.Tasks}");
    }

    private static async Task WhyDoesItWait(HttpLepton lepton, JobHandle job)
    {
        var why = await lepton.ExplainAsync($"{job.Id}/0");
        Console.WriteLine($"{why.Reason}: {why.Evidence}");
        foreach (var change in why.Next) Console.WriteLine($"  would help: {change}");
    }
}
