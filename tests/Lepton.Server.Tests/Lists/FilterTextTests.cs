using Lepton.Client.Wire;
using Lepton.Contracts;

namespace Lepton.Server.Tests.Lists;

public sealed class FilterTextTests
{
    private static readonly string[] Keys = ["state", "model", "label"];

    private static string Read(string text) => string.Join(
        " | ", FilterText.Terms(text, Keys).Select(t => $"{(t.IsNot ? "not " : "")}{t.Key}={string.Join('+', t.Values)}"));

    [Theory]
    [InlineData("", "")]
    [InlineData("  \t ", "")]
    [InlineData("state:ready", "state=ready")]
    [InlineData("STATE:ready  model:H100,A100", "state=ready | model=H100+A100")]
    [InlineData("-model:H100 llama", "not model=H100 | =llama")]
    [InlineData("llama-ft-7b", "=llama-ft-7b")]
    [InlineData("-llama-ft", "not =llama-ft")]
    [InlineData("label:\"team=natural language\"", "label=team=natural language")]
    [InlineData("label:a=b:c", "label=a=b:c")]
    [InlineData("\"state:ready\"", "=state:ready")]
    [InlineData("us-east/n01", "=us-east/n01")]
    [InlineData("one,two", "=one,two")]
    [InlineData("<script>alert(1)</script>", "=<script>alert(1)</script>")]
    public void Reads_the_words_above_a_list(string text, string expected) => Assert.Equal(expected, Read(text));

    [Theory]
    [InlineData("colour:red", "no 'colour'")]
    [InlineData("state:", "'state:' has no value")]
    [InlineData("state:,", "'state:' has no value")]
    [InlineData("label:\"open", "not closed")]
    public void Says_what_is_wrong_with_a_word(string text, string expected)
    {
        var refused = Assert.Throws<LeptonException>(() => FilterText.Terms(text, Keys));
        Assert.Equal(ProblemCodes.BadParameter, refused.Code);
        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Refuses_a_filter_of_endless_length() =>
        Assert.Throws<LeptonException>(() => FilterText.Terms(new string('x', 1001), Keys));

    [Fact]
    public void Reads_what_a_list_is_sorted_by()
    {
        Assert.Null(FilterText.Sort(null, TaskOrder.Keys));
        Assert.Equal(new ListSort("ended", null, true), FilterText.Sort("-Ended", TaskOrder.Keys));
        Assert.Equal(new ListSort("metric", "val.loss"), FilterText.Sort("metric.val.loss", TaskOrder.Keys));
        var refused = Assert.Throws<LeptonException>(() => FilterText.Sort("metric.", TaskOrder.Keys));
        Assert.Contains("metric.NAME", refused.Problem.Hint, StringComparison.Ordinal);
        Assert.Throws<LeptonException>(() => FilterText.Sort("-", TaskOrder.Keys));
    }

    [Theory]
    [InlineData("model", "h100", "H100", true)]
    [InlineData("model", "H1*", "H100", true)]
    [InlineData("model", "H1", "H100", false)]
    [InlineData("", "100", "H100", true)]
    [InlineData("model", "H100", null, false)]
    public void A_word_names_texts_in_any_case(string key, string value, string? text, bool holds)
    {
        Assert.Equal(holds, new ListTerm(key, [value]).Allows(text));
        Assert.Equal(!holds, new ListTerm(key, [value], IsNot: true).Allows(text));
    }
}
