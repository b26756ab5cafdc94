namespace Lepton.EndToEnd.Tests.Manual.Guides;

public sealed class ShownOutputTests
{
    [Theory]
    [InlineData("us-east.2W3AZH0RFRNZ79W3QQR478FYH2/0 ended", "us-east.3RD4ZEN6Q4S0CEXCEW85ZBK10T/0 ended")]
    [InlineData("3fdbf401c72a  2s ago", "d1dede253db2  1m05s ago")]
    [InlineData("expires 2027-01-12 18:13 UTC, in 6d23h", "expires 2028-11-02 01:00 UTC, in 7d")]
    [InlineData("goodput: 85% of 6.1s", "goodput: 2.6% of 2m")]
    [InlineData("TASK  loss\n0     0.25", "TASK loss\n0 0.25")]
    [InlineData("first\n...\nlast ...", "first\nsecond\nthird\nlast")]
    [InlineData("accepted\ndone", "accepted\nwaits: DataNotReady\n  More: lepton explain last\ndone")]
    [InlineData("", "")]
    public void Accepts_what_differs_between_runs(string shown, string printed) =>
        Assert.True(ShownOutput.Matches(shown, printed));

    [Theory]
    [InlineData("3 of 3 succeeded", "2 of 3 succeeded")]
    [InlineData("us-east.2W3AZH0RFRNZ79W3QQR478FYH2/0", "eu-west.2W3AZH0RFRNZ79W3QQR478FYH2/0")]
    [InlineData("us-east.2W3AZH0RFRNZ79W3QQR478FYH2/0", "us-east.2W3AZH0RFRNZ79W3QQR478FYH2/1")]
    [InlineData("loss 0.123456789012", "loss 0.123456789013")]
    [InlineData("33554432 bytes", "33554433 bytes")]
    [InlineData("step 40 of 100 (40%)", "step 40 of 100 (41%)")]
    [InlineData("timeLimit: 6h", "timeLimit: 7h")]
    [InlineData("took 6s", "took")]
    [InlineData("done", "warning: slow\ndone")]
    [InlineData("done", "done\nerror: lost")]
    [InlineData("first\n...\nlast", "last\nfirst")]
    [InlineData("...", "error: anything")]
    [InlineData("", "error: anything")]
    public void Refuses_any_other_difference(string shown, string printed) =>
        Assert.False(ShownOutput.Matches(shown, printed));

    [Fact]
    public void An_erased_status_line_is_not_on_the_screen() =>
        Assert.Equal("accepted\ndone\n", ShownOutput.Screen("\e[?1h\e=accepted\r\n\r\e[K1 running\r\e[Kdone\r\n"));
}
