using System.Text;

namespace Lepton.Door.Tests.Models;

/// <summary>The cases write ' for a double quote, and | between the events of a stream.</summary>
public sealed class UsageScannerTests
{
    [Theory]
    [InlineData("12 345", "{'choices': [{}], 'usage': {\n 'prompt_tokens': 12,\n 'completion_tokens': 345\n}}")]
    [InlineData("8 0", "{'data':[{'embedding':[1,2]}],'usage':{'prompt_tokens':8,'completion_tokens':null}}")]
    [InlineData("9 0", "{'usage':{'total_tokens':9}}")]
    [InlineData("0 0", "{'metadata':{'usage':{'input_tokens':5}},'usage':{'details':{'input_tokens':5}}}")]
    [InlineData("1 0", @"{'a':'\\','usage':{'input_tokens':1},'b':'\',\'usage\':{\'input_tokens\':7}'}")]
    [InlineData("0 1000000000", "{'usage':{'input_tokens':-4,'output_tokens':99999999999999999999999}}")]
    [InlineData("0 0", "}]]:{'usage")]
    [InlineData("7 2", "{'choices':[],'usage':null}|{'choices':[],'usage':{'prompt_tokens':7,'completion_tokens':2}}")]
    [InlineData("0 2", "{'choices':[],'usage':{'completion_tokens':1}}|{'usage':{'completion_tokens':2}}|[DONE]")]
    [InlineData("7 5", "{'choices':[{}]}|{'choices':[{}],'timings':{'cache_n':6,'prompt_n':1,'predicted_n':5}}")]
    [InlineData("3 4", "{'delta':'a'}|{'response':{'usage':{'input_tokens':3,'output_tokens':4}}}")]
    [InlineData("5 9", "{'message':{'usage':{'input_tokens':3,'cache_read_input_tokens':2,'output_tokens':1}}}"
        + "|{'delta':{}}|{'delta':{},'usage':{'output_tokens':9}}")]
    [InlineData("0 2 estimated", "{'choices':[{'delta':{}}]}|it's {broken|{'choices':[{'delta':{}}]}|[DONE]")]
    public void The_counts_do_not_depend_on_where_an_answer_is_split(string expected, string answer)
    {
        var isStream = answer.Contains('|');
        if (isStream) answer = string.Concat(answer.Split('|').Select(data => $"data: {data}\r\n\r\n"));
        var bytes = Encoding.UTF8.GetBytes(answer.Replace('\'', '"'));

        for (var size = 1; size <= bytes.Length; size++)
        {
            var usage = new UsageScanner(isStream);
            foreach (var chunk in bytes.Chunk(size)) usage.Read(chunk);
            Assert.Equal(expected, $"{usage.Input} {usage.Output}{(usage.IsEstimate ? " estimated" : "")}");
        }
    }
}
