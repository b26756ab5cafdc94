using System.Text;
using System.Text.RegularExpressions;
using Lepton.Tests.Shared;
using Lepton.Tests.Shared.Fuzzing;

namespace Lepton.Specs.Tests;

public sealed class ConverterTests
{
    [Fact]
    public void A_task_of_skypilot_becomes_a_gang_with_its_setup()
    {
        var converted = new Converted(ForeignFiles.SkyPilot);
        var spec = converted.Spec;
        Assert.Equal((2, 64L << 30, "python:3.13"), (spec.Gang!.Size, spec.Resources!.MemoryBytes, spec.Run!.Image));
        Assert.True(spec.Resources.Accelerators!.Ordered);
        Assert.Equal(SpotUse.Only, spec.Spot);
        Assert.Equal("pip install torch\nsudo apt install git\n", spec.Setup!.Script);
        Assert.Equal(("$${HOME}/data", "hf-token"), (converted.Variable("DATA"), spec.Run.Secrets![0].Value));
        Assert.Equal(["22 sudo", "25 SKYPILOT_CLUSTER_INFO"], converted.Dropped);
    }

    [Fact]
    public void Skypilots_addresses_stand_one_in_a_line_and_its_secrets_stay_out_of_the_spec()
    {
        var converted = new Converted("num_nodes: 2\nsecrets: {KEY: hunter2}\nrun: echo \"$SKYPILOT_NODE_IPS\"");
        Assert.Equal("a\nb", converted.Run(("LEPTON_GANG_ADDRESSES", "a,b")));
        Assert.DoesNotContain("hunter2", converted.Yaml, StringComparison.Ordinal);
    }

    [Fact]
    public void An_indexed_job_becomes_an_array_with_its_references_resolved()
    {
        var converted = new Converted(ForeignFiles.Job);
        var spec = converted.Spec;
        Assert.Equal(["render", "--to=/out/${index}", "$(TO) $${TO}"], spec.Run!.Command!);
        Assert.Equal((24, 4, 2), (spec.Array!.Count, spec.Array.Parallelism, spec.Retry!.Max));
        Assert.Equal((500, 1908L << 20), (spec.Resources!.MilliCpu, spec.Resources.MemoryBytes));
        Assert.Equal([1, 8, 26, 48, 49], converted.Notes.Where(note => note.IsDropped).Select(note => note.Line));
    }

    [Fact]
    public void A_pytorchjob_with_equal_replicas_becomes_a_gang_without_roles()
    {
        var equal = ForeignFiles.PyTorchJob.Replace("cpu: 4", "cpu: 2", StringComparison.Ordinal);
        var converted = new Converted(equal.Replace("- train", "- echo", StringComparison.Ordinal));
        Assert.Equal((4, 2000), (converted.Spec.Gang!.Size, converted.Spec.Resources!.MilliCpu));
        Assert.Equal("--rank=3", converted.Run(("RANK", "3")));
        Assert.DoesNotContain(converted.Notes, note => note.IsDropped);
    }

    [Fact]
    public void Replicas_that_differ_become_roles_of_one_world()
    {
        var converted = new Converted(ForeignFiles.PyTorchJob);
        var roles = converted.Spec.Gang!.Roles!.Select(role => $"{role.Name} {role.Count} {role.Resources!.MilliCpu}");
        Assert.Equal(["master 1 2000", "worker 3 4000"], roles);
        Assert.True(converted.Spec.Gang.SharedWorld);
        Assert.DoesNotContain(converted.Notes, note => note.IsDropped);
    }

    [Theory]
    [InlineData("Chief", "", "chief worker ps", "chief")]
    [InlineData("Evaluator", "", "worker ps evaluator", "first")]
    [InlineData("Evaluator", "AllWorkers", "worker ps evaluator", "worker")]
    public void A_tfjob_ends_as_in_kubeflow(string third, string policy, string roles, string endsWith)
    {
        const string Pod = "template: {spec: {containers: [{name: tensorflow, image: a, command: [b]}]}}";
        var converted = new Converted($$"""
            apiVersion: kubeflow.org/v1
            kind: TFJob
            spec:
              successPolicy: "{{policy}}"
              tfReplicaSpecs:
                PS: {replicas: 2, {{Pod}} }
                Worker: {replicas: 4, {{Pod}} }
                {{third}}: { {{Pod}} }
            """);
        var gang = converted.Spec.Gang!;
        Assert.Equal(roles.Split(' '), gang.Roles!.Select(role => role.Name));
        Assert.Equal((7, endsWith), (gang.Members, gang.EndsWith));
        Assert.DoesNotContain(converted.Notes, note => note.IsDropped);
    }

    [Theory]
    [InlineData("All members get all of")]
    [InlineData("WORLD_SIZE counts the members")]
    [InlineData("not in the WORKDIR of the image")]
    public void What_a_pytorchjob_finds_changed_has_a_note(string note)
    {
        const string Manifest = """
            apiVersion: kubeflow.org/v1
            kind: PyTorchJob
            spec:
              nprocPerNode: "8"
              elasticPolicy: {maxRestarts: 1}
              pytorchReplicaSpecs:
                Master: {template: {spec: {containers: [{image: a, command: [a], args: [--save]}]}}}
                Worker: {template: {spec: {containers: [{image: a, command: [a], tty: true}]}}}
            """;
        Assert.Contains(note, new Converted(Manifest).Yaml, StringComparison.Ordinal);
    }

    [Fact]
    public void Skypilots_least_amounts_are_reported_as_exact() => Assert.Equal(
        ["name", "resources.cpus", "resources.memory"],
        new Converted("name: A\nresources: {cpus: 8+, memory: 32+}\nrun: a").Notes.Select(note => note.Subject));

    [Theory]
    [InlineData("echo a", "no #SBATCH line")]
    [InlineData("", "no #SBATCH line")]
    [InlineData("apiVersion: batch.volcano.sh/v1alpha1\nkind: Job", "Job of batch.volcano.sh/v1alpha1")]
    [InlineData("apiVersion: batch/v1\nkind: CronJob", "does not read the kind CronJob")]
    [InlineData("apiVersion: lepton.dev/v1\nkind: Job", "a job spec already")]
    [InlineData("apiVersion: batch/v1\nkind: Job\nspec: {template: {spec: {containers: [{command: a}]}}}", "no list")]
    [InlineData("resources: {cpus: 2}", "no commands under `run`")]
    [InlineData("#SBATCH -N1\n#SBATCH hetjob\na", "heterogeneous")]
    [InlineData("run: [a", "Not valid YAML")]
    public void What_gives_no_spec_is_refused_with_its_cause(string text, string cause) => Assert.Contains(
        cause, Assert.Single(SpecConverter.Convert(Encoding.UTF8.GetBytes(text), "a").Errors).Message,
        StringComparison.Ordinal);

    [Fact]
    public void Files_saved_on_windows_give_the_same_spec()
    {
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode];
        foreach (var (text, encoding) in ForeignFiles.All.SelectMany(_ => encodings, (t, e) => (t, e)))
        {
            byte[] saved = [.. encoding.Preamble, .. encoding.GetBytes(text.ReplaceLineEndings("\r\n"))];
            Assert.Equal(new Converted(text).Yaml, SpecConverter.Convert(saved, "file").Yaml);
        }
    }

    [Fact]
    [IntegrationTier]
    public void No_value_is_dropped_in_silence()
    {
        var fuzz = new ConvertFuzz();
        foreach (var lines in ForeignFiles.All.Select(text => text.Split('\n')))
        {
            fuzz.Check(lines, Enumerable.Range(0, lines.Length));
        }

        fuzz.Run(seed: 1, cases: 600);
        Assert.True(fuzz.Failures.Count == 0, fuzz.Failures.FirstOrDefault());
        Assert.True(fuzz is { Converted: > 300, Probes: > 300 }, $"{fuzz.Converted} converted, {fuzz.Probes} probes");
    }

    [Fact]
    public void The_manual_shows_what_the_converter_writes()
    {
        var blocks = File.ReadAllText(RepositoryRoot.PathOf("infra/docs/get-started/coming-from.md")).Split("```");
        var notes = new Converted(blocks[1]["text\n".Length..]).Notes.OrderByDescending(note => note.ChangesOutcome);
        var shown = blocks[3].Replace("\n    ", " ", StringComparison.Ordinal).Split("Routine:")
            .SelectMany((group, at) => Regex.Matches(group, @"fit\.sbatch(?::(\d+))?: (.*)")
                .Select(note => $"{at == 0} {note.Groups[1].Value.PadLeft(1, '0')} {note.Groups[2]}"));
        Assert.Equal(notes.Select(note => $"{note.ChangesOutcome} {note.Line} {note.Text}"), shown);
    }
}
