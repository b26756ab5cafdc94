using Lepton.Model;
using Lepton.Scheduling.Shell;
using Lepton.Scheduling.StateMachines.Regions;

namespace Lepton.Benchmarks.Passes;

/// <summary>
/// One region machine from the first job to the end of the last, in virtual time. Nodes grant what they are offered, and tasks run as long as their
/// job says. Only what the machine and its shell do is measured, not the world around them.
/// </summary>
internal sealed class PassRun
{
    private readonly MachineShell _shell = new(new RegionMachine(PassLoad.Region, PassLoad.Settings), PassLoad.Settings);
    private readonly PassLoad _load;
    private readonly Dictionary<JobId, PassJob> _jobs;
    private readonly Dictionary<JobId, int> _left;
    private readonly Dictionary<TaskId, Running> _running = [];
    private readonly PriorityQueue<AttemptId, (DateTimeOffset At, long Order)> _ends = new();
    private readonly SortedDictionary<NodeId, News> _news = [];
    private readonly Dictionary<NodeId, long> _versions = [];
    private readonly List<Message> _post = [];
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private DateTimeOffset _lastStart = DateTimeOffset.UnixEpoch;
    private long _etag;

    public PassRun(PassLoad load)
    {
        _load = load;
        _jobs = load.Jobs.ToDictionary(j => j.Id);
        _left = load.Jobs.ToDictionary(j => j.Id, j => j.Spec.TaskCount);
    }

    /// <summary>Tasks that were given a place; one that is put off and placed again counts twice.</summary>
    public int Decisions { get; private set; }

    public int PutOff { get; private set; }

    public double CpuSeconds { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Hash of who was placed where, in order: two versions that decide the same have the same.</summary>
    public ulong Fingerprint { get; private set; } = 14695981039346656037UL;

    public double VirtualSeconds => (_now - DateTimeOffset.UnixEpoch).TotalSeconds;

    /// <param name="starts">Counts only what comes once the nodes are full, until so many more were placed; null: everything, to the end.</param>
    public void Go(int? starts = null)
    {
        int? filled = null;
        _shell.Start(null, [], new Moment(_now, 1));
        Work();
        foreach (var (node, spec) in _load.Nodes)
        {
            _versions[node] = 1;
            _post.Add(new NodeChanged(node, new Epoch(1), 1, NodePhase.Ready, spec, true, [], [], _now)
            {
                Devices = [.. spec.Devices.Select(d => new DeviceState(d.Uuid, DevicePhase.Healthy, new Epoch(1), _now, null))],
            });
        }

        var waiting = new Queue<PassJob>(_load.Jobs.OrderBy(j => j.After));
        while (true)
        {
            while (waiting.TryPeek(out var job) && At(job.After) <= _now) Submit(waiting.Dequeue());
            while (_ends.TryPeek(out var attempt, out var due) && due.At <= _now) End(_ends.Dequeue());
            Work();
            if (_left.Count == 0 || Decisions - filled >= starts) break;
            var next = waiting.TryPeek(out var later) ? At(later.After) : DateTimeOffset.MaxValue;
            if (_ends.TryPeek(out _, out var end) && end.At < next) next = end.At;
            if (_shell.NextWake is { } wake && wake < next) next = wake;
            if (_running.Count == 0 && waiting.Count == 0 && next > _lastStart.AddHours(1))
                throw new InvalidOperationException($"{_left.Count} jobs find no room on empty nodes, {_left.Keys.Min()} among them.");
            if (next <= _now) continue;
            if (starts is not null && _now == DateTimeOffset.UnixEpoch) (CpuSeconds, Bytes, filled) = (0, 0, Decisions);
            _now = next;
        }
    }

    private static DateTimeOffset At(int seconds) => DateTimeOffset.UnixEpoch.AddSeconds(seconds);

    private void Submit(PassJob job) => _post.Add(new JobReady(job.Id, job.Spec, _now, [new ReadyRange(job.Spec.Groups[0].Name, 0, job.Spec.TaskCount)], []));

    private void End(AttemptId attempt)
    {
        if (!_running.TryGetValue(attempt.Task, out var run) || run.Attempt != attempt) return;       // was put off
        Free(run);
        var job = attempt.Task.Job;
        _post.Add(new TaskSettled(attempt.Task, attempt.Number) { Ran = TimeSpan.FromSeconds(_jobs[job].Seconds) });
        if (--_left[job] > 0) return;
        _left.Remove(job);
        _post.Add(new JobClosed(job));
    }

    private void Free(Running run)
    {
        _running.Remove(run.Attempt.Task);
        NewsOf(run.Node).Freed.Add(run.Attempt);
    }

    private News NewsOf(NodeId node)
    {
        if (!_news.TryGetValue(node, out var news)) _news.Add(node, news = new News([], []));
        return news;
    }

    /// <summary>Hands over what waits, and goes on until the machine has nothing to do at this time.</summary>
    private void Work()
    {
        while (true)
        {
            foreach (var (node, news) in _news) _post.Add(new NodeChanged(node, new Epoch(1), ++_versions[node], NodePhase.Ready, null, false, [.. news.Added], [.. news.Freed], _now));
            _news.Clear();
            if (_post.Count == 0 && !_shell.HasWork(_now)) return;
            var (bytes, cpu) = (GC.GetAllocatedBytesForCurrentThread(), ThreadTime.Seconds());
            foreach (var message in _post) _shell.Receive(message, out _);
            var write = _shell.Begin(new Moment(_now, 1));
            if (write is not null) _etag++;
            var release = _shell.Commit(write is null ? null : _etag, new Moment(_now, 1));
            CpuSeconds += ThreadTime.Seconds() - cpu;
            Bytes += GC.GetAllocatedBytesForCurrentThread() - bytes;
            _post.Clear();
            foreach (var send in release.Sends) _shell.Answered(send.Number, Answer(send.Body));
        }
    }

    private Reply Answer(Message message) => message switch
    {
        Dispatch order => Start(order),
        StopMember stop => PutBack(stop.Attempt),
        ClaimOwnership => new SeatState(Epoch.None, []),
        GroupsEnded => Ack.Done,
        _ => throw new InvalidOperationException($"The region sends a {message.GetType().Name}, which nothing here can cause."),
    };

    private Dispatched Start(Dispatch order)
    {
        _lastStart = _now;
        var run = new Running(new AttemptId(order.Run.Task, order.After + 1), order.Node!.Value);
        _running.Add(order.Run.Task, run);
        _ends.Enqueue(run.Attempt, (_now.AddSeconds(_jobs[order.Run.Task.Job].Seconds), Decisions++));
        NewsOf(run.Node).Added.Add(new Held(run.Attempt, order.Run.Template.Demand.Capacity) { Devices = order.Devices });
        Mix(order.Run.Task.ToString());
        Mix(run.Node.Name);
        foreach (var device in order.Devices) Mix(device.Uuid);
        return new Dispatched(run.Attempt);
    }

    private Ack PutBack(AttemptId attempt)
    {
        if (!_running.TryGetValue(attempt.Task, out var run) || run.Attempt != attempt) return Ack.Done;
        Free(run);
        PutOff++;
        _post.Add(new TaskWaits(attempt, _now, AttemptEndCause.Preempted, "", null, 0, null));
        return Ack.Done;
    }

    private void Mix(string text)
    {
        Fingerprint = Fnv.Of(text, Fingerprint);
    }

    private sealed record Running(AttemptId Attempt, NodeId Node);

    private sealed record News(List<Held> Added, List<AttemptId> Freed);
}
