using System.Collections;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Lepton.Model;
using Lepton.Specs;

namespace Lepton.Client.Tests.Specs;

/// <summary>A spec in C# against the reader and the schema of specs.</summary>
public sealed class LeptonSpecTests
{
    /// <summary>Another way to write what stands beside it.</summary>
    private static readonly string[] s_doubles = ["placement.dataLocality.inputs.sizeGiB"];

    [Fact]
    public void Says_what_a_spec_file_says()
    {
        var spec = Accepted(new LeptonSpec("train")
        {
            Array = 100,
            Queue = "night",
            Priority = 70,
            Labels = new() { ["team"] = "nlp" },
            Run = new() { Command = ["python", "train.py", "--seed", "${index}"], Env = new() { ["EPOCHS"] = "3" } },
            Resources = new() { Cpus = 1.5, Memory = "40GiB", Accelerators = SpecAccelerators.Ordered("H100:8", "A100:8..16") },
            Placement = new() { Regions = ["us-east"], Constraints = [new("driver", ">=", "570")], AntiAffinity = [new("node") { Mode = "prefer" }] },
            TimeLimit = TimeSpan.FromMinutes(90),
            StartAfter = new DateTimeOffset(2026, 11, 23, 20, 0, 0, TimeSpan.FromHours(1)),
            Retry = new() { Max = 1, Backoff = TimeSpan.FromMilliseconds(250), On = ["nodeLost"] },
            Outputs = ["model.zip"],
        });

        var task = Assert.Single(spec.Groups).Template;
        Assert.Equal(("TaskArray", 100, "night", 70), (spec.Kind, spec.Groups[0].Count, spec.Queue, spec.Priority));
        Assert.Equal((1500, 40L << 30), (task.Demand.Capacity.MilliCpu, task.Demand.Capacity.MemoryBytes));
        Assert.Equal((TimeSpan.FromMinutes(90), TimeSpan.FromMilliseconds(250)), (task.TimeLimit, task.Retry.Backoff));
        Assert.Equal(new DateTimeOffset(2026, 11, 23, 19, 0, 0, TimeSpan.Zero), task.StartAfter);
    }

    [Fact]
    public void Is_of_the_kind_that_follows_from_what_is_set()
    {
        SpecRun run = new() { Script = "true" };
        Assert.Equal("Task", Accepted(new LeptonSpec("a") { Run = run, Resources = new() { Accelerators = "H100:8" } }).Kind);
        Assert.Equal("Gang", Accepted(new LeptonSpec("a") { Run = run, Gang = 4 }).Kind);
        var job = Accepted(new LeptonSpec("a")
        {
            Inputs = new() { ["pods"] = [new("file:///data/us.csv", "us-east"), new("file:///data/eu.csv", "eu-west")] },
            Tasks =
            [
                new("train") { Run = run, Split = SpecSplit.ByInputs("pods"), Grid = new() { ["rate"] = ["0.1", "0.01"] } },
                new("pick") { Run = run, DependsOn = ["train"] },
            ],
        });
        Assert.Equal(("Job", 4, 1), (job.Kind, job.Groups[0].Count, job.Groups[1].Count));
    }

    [Fact]
    public void Says_a_gang_with_roles()
    {
        var learner = new SpecRole("learner") { Run = new() { Command = ["learn"] } };
        var samplers = new SpecRole("sampler", 3) { Run = new() { Command = ["sample"] } };

        var job = Accepted(new LeptonSpec("a") { Gang = SpecGang.Of(learner, samplers) });

        Assert.Equal(("Gang", 4, "learn"), (job.Kind, job.Groups[0].Count, job.Groups[0].Template.Command[0]));
    }

    [Fact]
    public void Says_a_sweep_with_its_environment()
    {
        var train = new SpecTask("train")
        {
            Run = new() { Script = "true" },
            Parameters = [new() { ["model"] = "a" }, new() { ["model"] = "b" }],
            Random = new(5) { Parameters = new() { ["lr"] = new() { LogUniform = [1e-5, 0.1] } } },
            EarlyStopping = new("loss", "minimize") { MinSteps = 2 },
            MinSucceeded = 1,
        };

        var job = Accepted(new LeptonSpec("a") { Setup = new() { Script = "true" }, Parallelism = 3, Tasks = [train] });

        var group = Assert.Single(job.Groups);
        Assert.Equal((10, 1, 3), (group.Count, group.MinSucceeded, job.Parallelism));
        Assert.Equal(("loss", SetupKind.Script), (group.Template.EarlyStopping!.Metric, group.Template.Setup!.Kind));
    }

    /// <summary>A new field of specs gets its property here: the manual says that they have the same ones.</summary>
    [Theory]
    [InlineData("Task")]
    [InlineData("TaskArray")]
    [InlineData("Gang")]
    [InlineData("Job")]
    [InlineData("Service")]
    public void Has_every_field_of_a_spec(string kind)
    {
        var schema = JsonNode.Parse(SpecSchema.For(kind)!)!;
        Assert.Empty(Lacking(schema, SpecJson.Default.LeptonSpec, "").Except(s_doubles).Except(s_doubles.Select(d => $"tasks.{d}")));
    }

    private static IEnumerable<string> Lacking(JsonNode schema, JsonTypeInfo type, string path)
    {
        foreach (var (name, field) in schema["properties"]!.AsObject())
        {
            var at = $"{path}{name}";
            if (type.Properties.FirstOrDefault(p => p.Name == name) is not { } property)
            {
                yield return at;
                continue;
            }

            if (Inner(field!) is not { } inner || Element(property.PropertyType) is not { } element) continue;
            foreach (var lacking in Lacking(inner, type.Options.GetTypeInfo(element), $"{at}.")) yield return lacking;
        }
    }

    /// <summary>The schema of a field's own fields, also where it is a list or a map of such.</summary>
    private static JsonNode? Inner(JsonNode field) => field["properties"] is not null ? field
        : new[] { field["items"], field["additionalProperties"] }.OfType<JsonObject>().Select(Inner).FirstOrDefault(f => f is not null)
        ?? field["anyOf"]?.AsArray().Select(f => Inner(f!)).FirstOrDefault(f => f is not null);

    /// <summary>What a property holds, or holds many of; null: a text or a number.</summary>
    private static Type? Element(Type type) => type == typeof(string) || type.IsValueType ? null
        : typeof(IEnumerable).IsAssignableFrom(type) ? Element(type.GetGenericArguments()[^1])
        : type;

    private static JobSpec Accepted(LeptonSpec spec)
    {
        var read = SpecReader.Read(spec.ToJson(), SpecFormat.Json, SpecContext.None);
        Assert.Empty(read.Errors);
        return read.Spec!;
    }
}
