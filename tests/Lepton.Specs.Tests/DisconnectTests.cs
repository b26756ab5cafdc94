using Lepton.Model;

namespace Lepton.Specs.Tests;

public sealed class DisconnectTests
{
    [Theory]
    [InlineData("disconnect: run", DisconnectAction.Run, 24)]
    [InlineData("disconnect: {then: Stop}", DisconnectAction.Stop, 24)]
    [InlineData("disconnect: {for: 2h}", DisconnectAction.Pause, 2)]
    public void Is_read_with_its_defaults(string field, DisconnectAction then, int hours) => Assert.Equal(
        new DisconnectPolicy(then, TimeSpan.FromHours(hours)),
        Texts.Accepted(Texts.Task(field)).Groups[0].Template.Disconnect);

    [Fact]
    public void Is_left_to_the_queue_where_the_spec_is_silent() =>
        Assert.Null(Texts.Accepted(Texts.Task()).Groups[0].Template.Disconnect);

    [Fact]
    public void A_task_inherits_field_by_field()
    {
        const string Tasks = """
            - {name: a, run: {command: [a]}}
            - {name: b, run: {command: [a]}, disconnect: pause}
            - {name: c, run: {command: [a]}, disconnect: {for: 1h}}
            - {name: d, run: {command: [a]}, disconnect: stop}
            """;

        var job = Texts.Accepted(Texts.Job(Tasks, "disconnect: {then: run, for: 2h}"));

        Assert.Equal(
            [("Run", 2), ("Pause", 2), ("Run", 1), ("Stop", 24)],
            job.Groups.Select(group => group.Template.Disconnect!).Select(p => ($"{p.Then}", (int)p.For.TotalHours)));
    }

    [Theory]
    [InlineData("disconnect: {then: stop, for: 1h}", "disconnect.for")]
    [InlineData("disconnect: {then: freeze}", "disconnect.then")]
    [InlineData("disconnect: {for: 31d}", "disconnect.for")]
    public void What_cannot_be_honoured_is_refused(string field, string begins) => Assert.StartsWith(
        begins, Assert.Single(Texts.Refused(Texts.Task(field))), StringComparison.Ordinal);
}
