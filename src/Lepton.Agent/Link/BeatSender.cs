using Lepton.Model;

namespace Lepton.Agent.Link;

/// <summary>Sends a heartbeat as a delta if the silo has answered the one before, and takes deltas.</summary>
internal sealed class BeatSender(Func<Message, CancellationToken, Task<Reply>> ask, TimeProvider time)
{
    private BeatEncoder? _answered;

    public async Task<Reply> Send(AgentBeat beat, CancellationToken cancel)
    {
        var now = time.GetElapsedTime(0);
        var whole = new BeatEncoder(beat, now);
        var (sent, next) = Interlocked.Exchange(ref _answered, null)?.Encode(beat, now) ?? (beat, whole);
        var reply = await ask(sent, cancel);
        if (reply is WantFull) (reply, next) = (await ask(beat, cancel), whole);
        if (reply is LeaseReply { MetricsEvery: { } every }) _answered = next with { MetricsEvery = every };
        return reply;
    }
}
