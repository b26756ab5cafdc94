using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Server.Watching;

namespace Lepton.Server;

/// <summary>Streams the changes of the fleet.</summary>
internal sealed class WatchTopic(Caller caller, RegionDirectory directory, Lazy<WatchHub> hub)
{
    public IAsyncEnumerable<WatchMessage> WatchAsync(WatchFilter filter, CancellationToken cancel)
    {
        var region = filter.Region is { } name ? directory.RegionNamed(name).Value : null;
        // Changes do not name their team. So only operators get tasks; others learn that some changed, and list them.
        return hub.Value.Board(region).Watch(filter.After, withTasks: caller.IsOperator, cancel);
    }
}
