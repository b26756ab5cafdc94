using System.Collections.Concurrent;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Hosting;

/// <summary>
/// Cuts off the regions whose summaries are below the <see cref="VersionFloor"/>. To the state machines on both sides
/// that is a broken connection, which loses nothing.
/// </summary>
internal sealed partial class OldRegions(ILogger<OldRegions> log)
{
    private readonly ConcurrentDictionary<RegionId, string> _refusals = [];

    /// <summary>Sends a message, unless its region is too old. Such a region is only asked for its summary.</summary>
    public async Task<Reply> Ask(Address to, Message message, Func<Address, Message, Task<Reply>> send)
    {
        var region = to.Region;
        if (_refusals.ContainsKey(region) && Judge(region, await send(Address.Of(region), new AskSummary())) is { } old)
        {
            return new Unanswered(old);
        }

        var reply = await send(to, message);
        return Judge(region, reply) is { } why ? new Unanswered(why) : reply;
    }

    /// <summary>Notes what a region has said, and returns why it is refused; null if it is not.</summary>
    public string? Judge(RegionId region, Message said)
    {
        var summary = said switch
        {
            RegionBeat beat => beat.Summary,
            RegionBeatReply reply => reply.Summary,
            RegionView view => view.Summary,
            _ => null,
        };
        if (summary is null) return _refusals.GetValueOrDefault(region);
        var why = VersionFloor.Refusal(region, summary);
        if (why is null) _refusals.TryRemove(region, out _);
        else if (_refusals.TryAdd(region, why)) LogRefused(why);
        return why;
    }

    [LoggerMessage(1, LogLevel.Error, "{Why}")]
    private partial void LogRefused(string why);
}
