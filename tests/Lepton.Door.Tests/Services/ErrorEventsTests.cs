using System.Text;

namespace Lepton.Door.Tests.Services;

/// <summary>The cases write ' for a double quote.</summary>
public sealed class ErrorEventsTests
{
    [Theory]
    [InlineData(500, "data: {'error': {'message': 'dead', 'code': 500}}\n\ndata: [DONE]")]
    [InlineData(500, "data: {'id': 'a', 'choices': [{}], 'error': {'code': 'server_error'}}")]
    [InlineData(400, "data: {'object': 'error', 'code': 400}")]
    [InlineData(400, "event: error\r\ndata: {'type': 'error', 'error': {'type': 'invalid_request_error'}}")]
    [InlineData(500, "event:error\ndata: overloaded")]
    [InlineData(500, "data: {'type': 'response.failed'}")]
    [InlineData(500, "{'error': 'out of memory'}")]
    [InlineData(null, "data: {'error': null, 'choices': [{'delta': {'content': 'error'}}]}")]
    [InlineData(null, "data: {'result': {'error': 'of a tool', 'type': 'error'}}")]
    [InlineData(null, "data: an error in plain text")]
    public void An_error_is_found_wherever_the_stream_is_split(int? status, string stream)
    {
        var bytes = Encoding.UTF8.GetBytes(stream.Replace('\'', '"') + "\n\n");
        for (var size = 1; size <= bytes.Length; size++)
        {
            var events = new ErrorEvents();
            foreach (var chunk in bytes.Chunk(size)) events.Read(chunk);
            Assert.Equal(status, events.Status);
        }
    }
}
