using System.Threading.Channels;
using Lepton.Model;

namespace Lepton.Grains.Regions;

/// <summary>
/// Limits how many of a region's messages to nodes are under way. Thousands at once would time out behind each other,
/// and be sent again.
/// </summary>
internal sealed class Broadcasts
{
    private const int AtOnce = 500;

    private readonly Channel<bool> _underWay = Channel.CreateBounded<bool>(AtOnce);

    public async Task<Reply> Send(Func<Task<Reply>> send)
    {
        await _underWay.Writer.WriteAsync(true);
        try
        {
            return await send();
        }
        finally
        {
            _underWay.Reader.TryRead(out _);
        }
    }
}
