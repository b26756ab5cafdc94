using System.Collections.Immutable;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Grains.Watching;

/// <summary>
/// Notes which tasks the messages to a region are about, while somebody asks for it. Who does not ask again is
/// forgotten, and nothing is noted for nobody.
/// </summary>
internal sealed class TaskNotes(TimeProvider time)
{
    private static readonly TimeSpan s_asksAgain = TimeSpan.FromSeconds(10);

    private readonly HashSet<TaskId> _touched = [];
    private long? _askedAt;
    private int _most;
    private bool _hasMore;

    public void Note(Message message)
    {
        if (_askedAt is not { } asked) return;
        if (time.GetElapsedTime(asked) > s_asksAgain)
        {
            _askedAt = null;
            _touched.Clear();
            return;
        }

        switch (message)
        {
            case TaskFetches fetches: Add(fetches.Attempt.Task); break;
            case TaskProgressed report: Add(report.Attempt.Task); break;
            case TaskRuns runs: Add(runs.Attempt.Task); break;
            case TaskSettled settled: Add(settled.Task); break;
            case MemberExited exited: Add(exited.Attempt.Task); break;
            case TaskWaits waits: Add(waits.LastAttempt.Task); break;
            case JobReady or Withdraw or JobClosed or NodeChanged { Runs.IsDefaultOrEmpty: false }:
                _hasMore = true;
                break;
        }
    }

    public TouchedTasks Take(int most)
    {
        (_askedAt, _most) = (time.GetTimestamp(), most);
        var taken = new TouchedTasks([.. _touched], _hasMore);
        _touched.Clear();
        _hasMore = false;
        return taken;
    }

    private void Add(TaskId task)
    {
        if (_touched.Count < _most) _touched.Add(task);
        else _hasMore |= !_touched.Contains(task);
    }
}
