using Lepton.Contracts;
using Lepton.Grains.Inspecting;
using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines;

namespace Lepton.Grains;

/// <summary>The calls that wait for a grain's reply. Each reply is counted, and recorded for the inspector.</summary>
/// <param name="place">The grain's address, or null for a grain that the inspector does not show.</param>
internal sealed class OpenCalls(Address? place, GrainSetup setup)
{
    private readonly Dictionary<CallId, (TaskCompletionSource<Reply> Completion, Arrival Arrival)> _calls = [];

    public int Count => _calls.Count;

    public Arrival Arrive(Message message) => new(message.GetType(), MessageSender.Take(), setup.Clock.GetTimestamp());

    public Task<Reply> AnswerNow(Arrival arrival, Reply reply) => Task.FromResult(Recorded(arrival, reply));

    public Task<Reply> Open(CallId call, Arrival arrival)
    {
        var completion = new TaskCompletionSource<Reply>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls.Add(call, (completion, arrival));
        return completion.Task;
    }

    public void Answer(CallId call, Reply reply)
    {
        if (_calls.Remove(call, out var open)) open.Completion.SetResult(Recorded(open.Arrival, reply));
    }

    public void AnswerAll(Reply reply)
    {
        foreach (var (completion, arrival) in _calls.Values) completion.TrySetResult(Recorded(arrival, reply));
        _calls.Clear();
    }

    private Reply Recorded(Arrival arrival, Reply reply)
    {
        if (place is not { } address) return reply;
        var now = setup.Clock.GetTimestamp();
        var duration = setup.Clock.GetElapsedTime(arrival.At, now);
        setup.Meter.Count(address.Kind, arrival.Kind, reply, duration, now);
        setup.Recorder.Note(address, arrival.Kind, arrival.Sender, reply, duration);
        return reply;
    }

    /// <param name="At">A timestamp of the clock.</param>
    public readonly record struct Arrival(Type Kind, string? Sender, long At);
}
