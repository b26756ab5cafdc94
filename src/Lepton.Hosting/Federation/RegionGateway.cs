using Lepton.Contracts;
using Lepton.Links;
using Lepton.Model;
using Orleans.Runtime;

namespace Lepton.Hosting;

/// <summary>
/// Delivers messages to machines: in the own cluster by grain call, elsewhere over the way to that region. Whatever fails, the sender gets
/// <see cref="Unanswered"/> with the reason, and soon: it repeats or lives with it.
/// </summary>
internal sealed class RegionGateway(
    IGrainFactory own, RegionDirectory directory, RemoteRegions remotes, OldRegions old, FederationOptions options,
    TimeProvider time, MachineHome? home = null)
    : IRegionGateway
{
    private readonly MachineReferences _machines = new();

    public Task<Reply> Ask(Address to, Message message, CancellationToken cancel) =>
        to.Region == directory.Self ? AskOwn(to, message, cancel) : AskOther(to, message, cancel);

    private Task<Reply> AskOther(Address to, Message message, CancellationToken cancel) =>
        old.Ask(to, message, (at, sent) => AskRemote(at, sent, cancel));

    private async Task<Reply> AskOwn(Address to, Message message, CancellationToken cancel)
    {
        Task<Reply>? call = null;
        try
        {
            var machine = _machines.Grain(own, to);
            call = home is { IsElsewhere: true } ? AskElsewhere(home, machine, message, cancel) : machine.Ask(message);
            return await Bounded(call, message, cancel);
        }
        catch (Exception e)
        {
            call?.Ignore();
            cancel.ThrowIfCancellationRequested();
            return new Unanswered($"{to} gave no answer: {e.Message}");
        }
    }

    private Task<Reply> AskElsewhere(MachineHome at, IMachineGrain machine, Message message, CancellationToken cancel) =>
        at.Ask(() => machine.Ask(message), options.AskTimeout, cancel);

    private async Task<Reply> AskRemote(Address to, Message message, CancellationToken cancel)
    {
        if (remotes.Of(to.Region) is not { } remote)
        {
            return new Unanswered(
                $"it is not configured. Known: {string.Join(", ", directory.Regions.Select(r => r.Region))}.");
        }

        if (!remote.WasReached) return new Unanswered("it has not been reached yet.");

        // The messages of many tasks may time out at a busy region. The few of a mirror must still reach it.
        var usesBreaker = message is not ShipRows;
        if (usesBreaker && !remote.Breaker.TryEnter(out var why)) return new Unanswered(why);
        Task<Reply>? call = null;
        try
        {
            call = remote.Ask(to, message, cancel);
            var reply = await Bounded(call, message, cancel);
            remote.Breaker.Answered();
            return reply;
        }
        catch (Exception e)
        {
            call?.Ignore();
            var silence = IsAnswer(e) ? null : WhyOf(e);
            if (silence is null) remote.Breaker.Answered();
            else if (usesBreaker) remote.Breaker.Failed(silence, lost: IsNoWay(e));
            cancel.ThrowIfCancellationRequested();
            return new Unanswered(silence ?? $"{to} gave no answer: {e.Message}");
        }
    }

    /// <summary>
    /// The caller waits so long and no longer: a call in flight when its connection dies would hang for the whole response timeout, plus up to
    /// a second until the next scan for expired calls.
    /// </summary>
    private Task<Reply> Bounded(Task<Reply> call, Message message, CancellationToken cancel) =>
        call.WaitAsync(options.TimeoutOf(message), time, cancel);

    /// <summary>Orleans tells of its addresses, pauses and interfaces; people want to know where to look.</summary>
    private static string WhyOf(Exception e) => e switch
    {
        Orleans.Runtime.Messaging.ConnectionFailedException => "its silo cannot be reached. It may not be running.",
        ArgumentException => "its silo is starting or stopping.",
        _ => e.Message,
    };

    /// <summary>There is no connection, or none that knows our grains yet (<see cref="ArgumentException"/> before the client has connected).</summary>
    private static bool IsNoWay(Exception e) =>
        e is Orleans.Runtime.Messaging.ConnectionFailedException or SiloUnavailableException or ArgumentException or ObjectDisposedException or LinkLostException;

    /// <summary>The region is there and said no: the grain threw, or the silo is about to end.</summary>
    private static bool IsAnswer(Exception e) => e is not (TimeoutException or OperationCanceledException) && !IsNoWay(e);
}
