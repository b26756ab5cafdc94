using System.Text.Json.Nodes;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Model;
using Lepton.Server;
using Lepton.Worlds.Playing;

namespace Lepton.Worlds.Tests;

/// <summary>Three simulated regions with one node of one CPU each, which a test drives call by call.</summary>
internal sealed class Scene : IDisposable
{
    public const string East = "us-east", West = "eu-west", South = "ap-south";

    /// <summary>How long each program runs.</summary>
    public const int RunSeconds = 600;

    private readonly SynchronizationContext? _context = SynchronizationContext.Current;
    private int _jobs;

    /// <param name="file">The sections of each region's file, as JSON.</param>
    /// <param name="east">Those of us-east, if they differ.</param>
    public Scene(string file = "{}", string? east = null)
    {
        var files = RegionFiles.Names.Select(name =>
            KeyValuePair.Create(name, JsonNode.Parse(name == East ? east ?? file : file)!.AsObject()));
        var world = new World
        {
            Seed = 1,
            TaskSeconds = RunSeconds,
            Regions = new(files),
            Nodes = [.. RegionFiles.Names.Select(name => new WorldNode { Region = name, Name = "n1", Cpus = 1 })],
            Commands = [],
        };
        Fleet = new(world, null, 0);
        SynchronizationContext.SetSynchronizationContext(new QueueContext(Fleet));
        Fleet.Start();
        Pass(10);
    }

    public SimulatedFleet Fleet { get; }

    public ILepton Operator => Fleet.As(South, "nlp", "op");

    public ILepton User(string name, string team = "nlp", params string[] queues) =>
        Fleet.As(South).For(new Caller(new(team), name, []) { Queues = [.. queues] });

    public T Do<T>(Task<T> call)
    {
        Assert.True(Fleet.RunUntil(() => call.IsCompleted, 60), $"{Fleet.Finding}");
        return call.GetAwaiter().GetResult();
    }

    public LeptonException Refusal<T>(Task<T> call) => Assert.Throws<LeptonException>(() => Do(call));

    /// <summary>Submits a job of us-east whose tasks each fill the node of one region.</summary>
    public string Submit(string more = "", string runsIn = East, int tasks = 1)
    {
        var spec = $$"""
            apiVersion: lepton.dev/v1
            kind: TaskArray
            name: job{{++_jobs}}
            array: {count: {{tasks}}}
            run: [sleep]
            resources: {cpus: 1}
            placement: {regions: [{{runsIn}}]}
            {{more}}
            """;
        var job = Do(Fleet.As(East, "nlp").SubmitAsync(spec, new($"{_jobs}"))).Job;
        Pass(5);
        return job;
    }

    public void Pass(double seconds)
    {
        Fleet.RunUntil(() => false, seconds);
        foreach (var file in Fleet.Settings.Files) file.Follow(file.Stored);
        Fleet.RunUntil(() => false, 1);
        Assert.True(Fleet.Finding is null, $"{Fleet.Finding}");
    }

    public void Restart(string region)
    {
        var silo = Fleet.Simulation.SiloOf(new(region));
        silo.Crash();
        silo.Start();
        Pass(10);
    }

    public TaskRow? Row(string job, int index = 0) =>
        JobId.TryParse(job, out var id) ? Fleet.Simulation.Client.RowOf(new TaskId(id, index)) : null;

    public JobSpec Spec(string job) =>
        JobId.TryParse(job, out var id) ? Fleet.Simulation.Client.RowOf(id)!.Spec : throw new FormatException(job);

    public TaskExplanation Explain(string job, int index = 0) => Do(Operator.ExplainAsync($"{job}/{index}"));

    public void Dispose() => SynchronizationContext.SetSynchronizationContext(_context);
}
