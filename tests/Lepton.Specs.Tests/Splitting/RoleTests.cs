using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class RoleTests
{
    private const string Head = "apiVersion: lepton.dev/v1\nkind: Gang\nname: t\n";

    [Fact]
    public void A_role_inherits_what_it_leaves_out_and_the_stored_text_reads_the_same()
    {
        var first = Texts.Accepted(Head + """
            run: {command: [shared], env: {A: a}}
            resources: {cpus: 4, gpus: 8}
            gang:
              endsWith: trainer
              roles:
                - {name: head, run: {command: [own], image: x}, resources: {gpus: 0}}
                - {name: trainer, count: 2, run: {env: {B: b}}, placement: {nodeSelector: {disk: ssd}}}
            """);

        var spec = Texts.Accepted(first.Source);

        var (head, trainer) = (spec.TemplateOf(0), spec.TemplateOf(2));
        Assert.Equal((3, "trainer/1", new TaskRange(1, 2)), (spec.TaskCount, spec.NameOf(2), head.Gang!.EndsWith));
        Assert.Equal(("own", "x", "A", 4000L, 0, 0), Facts(head));
        Assert.Equal(("shared", null, "AB", 4000L, 8, 1), Facts(trainer));
        Assert.Equal(Facts(head), Facts(trainer.OfRank(0)));

        static (string, string?, string, long, int, int) Facts(TaskTemplate task) => (
            task.Command[0], task.Image, string.Concat(task.Env.Keys), task.Demand.Capacity.MilliCpu,
            task.Demand.DeviceAsks().Sum(ask => ask.Count), task.NodeSelector.Count);
    }

    [Theory]
    [InlineData("roles: [{name: a}], minAvailable: 1", "gang.roles: is not supported in an elastic gang")]
    [InlineData("roles: [{name: a, elastic: {min: 1}}]", "gang.roles[0].elastic is not supported")]
    [InlineData("roles: [{name: a}, {name: a}]", "is the name of another role")]
    [InlineData("roles: [{name: a}], endsWith: b", "there is no role b")]
    [InlineData("roles: [{name: a, count: 2}], size: 3", "differs from the 2 members")]
    [InlineData("roles: [{name: a}], mixedModels: true", "each gets one model")]
    [InlineData("roles: [{name: a, resources: {wholeNode: true}}]", "wholeNode is not supported in a role")]
    [InlineData("roles: [{name: a, placement: {regions: [x]}}]", "placement.regions is not supported")]
    [InlineData("roles: [{name: a}, {name: b, run: {command: ['${input}']}}]", "gang.roles[1].run.command[0]")]
    [InlineData("roles: [{name: a, restartAlone: true}], mpi: true", "restartAlone with gang.mpi")]
    [InlineData("size: 2, sharedWorld: true", "needs gang.roles")]
    [InlineData("endsWith: first", "gang.size is missing")]
    public void What_cannot_work_is_refused_by_name(string gang, string words) => Assert.Contains(
        Texts.Refused($"{Head}run: {{command: [x]}}\ngang: {{{gang}}}"),
        error => error.Contains(words, StringComparison.Ordinal));

    [Fact]
    public void Each_role_needs_a_program_if_the_gang_has_none() => Assert.Contains(
        "gang.roles[1].run: says nothing to run",
        Assert.Single(Texts.Refused(Head + "gang: {roles: [{name: a, run: x}, {name: b}]}")),
        StringComparison.Ordinal);
}
