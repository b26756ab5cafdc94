namespace Lepton.Agent.Bars;

/// <summary>Finds the bar of the training among a program's bars, and counts its steps over all epochs.</summary>
internal sealed class TrainingBar
{
    /// <summary>A bar has run so long before its length is estimated.</summary>
    private static readonly TimeSpan s_measurable = TimeSpan.FromSeconds(2);

    private Run? _leader;
    private Run? _rival;
    private EpochNumber? _announced;
    private (long Done, long Total) _last;

    public BarProgress Progress { get; private set; } = new(0, 0, 0, 0);

    /// <summary>Takes in a line that is no bar. It may name the epoch of the next one.</summary>
    public void TakeLine(string line) => _announced = BarFrame.EpochIn(line) ?? _announced;

    /// <param name="isNested">It is drawn below another bar, as Trainer's evaluations are.</param>
    public void Take(BarFrame frame, bool isNested, TimeSpan now)
    {
        var hasMoved = frame.Done > 0 && (frame.Done, frame.Total) != _last;
        if (hasMoved) Progress = Progress with { Moves = Progress.Moves + 1 };
        _last = (frame.Done, frame.Total);
        if (frame.IsOtherWork || (frame.IsKeras && !frame.NamesTraining)) return;
        if (isNested && _leader is { IsNested: false }) return;

        var run = _leader?.Total == frame.Total ? _leader
            : _rival?.Total == frame.Total ? _rival
            : _rival = new Run(frame, isNested, _announced);
        if (run.Take(frame, _announced, now)) _announced = null;
        if (run != _leader && (_leader is null || Replaces(run, _leader)))
        {
            (_leader, _rival, Progress) = (run, null, Progress with { Bar = Progress.Bar + 1 });
        }

        if (run == _leader) Progress = Progress with { Step = run.Step, Total = run.TotalSteps };
    }

    /// <summary>A bar that is under way stays, because evaluations interrupt it. So does a longer one.</summary>
    private static bool Replaces(Run rival, Run leader)
    {
        if (rival.Step == 0 || rival.Evidence < leader.Evidence) return false;
        if (leader.Length is null && leader.IsFull) return rival.Evidence > leader.Evidence || rival.Length is not null;
        return rival.Evidence > leader.Evidence
            || (leader.IsFull && leader.Evidence < 2 && rival.Length > leader.Length);
    }

    /// <summary>One bar, with its repeats in later epochs.</summary>
    private sealed class Run(BarFrame first, bool isNested, EpochNumber? announced)
    {
        private EpochNumber? _epoch = BarFrame.EpochIn(first.Label) ?? announced;
        private (long Done, TimeSpan At)? _began;
        private long _done = -1;
        private long _earlier;
        private int _lowerFrames;
        private bool _countsFromZero;
        private bool _spansEpochs;
        private bool _namesTraining;

        public long Total => first.Total;

        public bool IsNested => isNested;

        /// <summary>A bar without a total may end at any count.</summary>
        public bool IsFull => _done >= Total * 0.9;

        /// <summary>2 if it has an epoch, 1 if it names training in another way, else 0.</summary>
        public int Evidence => _epoch is not null ? 2 : _namesTraining ? 1 : 0;

        /// <summary>The estimated seconds of one pass.</summary>
        public double? Length { get; private set; }

        public long Step => Math.Max(_earlier, (Epoch?.Number - (_countsFromZero ? 0 : 1)) * Total ?? 0) + _done;

        /// <summary>0 if the bar repeats, and the number of epochs is not known.</summary>
        public long TotalSteps => Epoch is { } epoch ? epoch.Count * Total ?? 0 : _earlier == 0 ? Total : 0;

        private EpochNumber? Epoch => _spansEpochs ? null : _epoch;

        /// <summary>Returns true if the frame belongs to this bar.</summary>
        public bool Take(BarFrame frame, EpochNumber? line, TimeSpan now)
        {
            var labelled = BarFrame.EpochIn(frame.Label);
            var isNewEpoch = (labelled ?? line) is { } named && named != _epoch;
            _lowerFrames = frame.Done < _done / 2.0 ? _lowerFrames + 1 : 0;

            // Keras announces each epoch, so a bar that restarts without that is an evaluation.
            var repeats = frame.IsKeras ? isNewEpoch : _lowerFrames > (isNewEpoch || _done == Total ? 0 : 1);
            if (repeats)
            {
                (_earlier, _began, _lowerFrames) = (_earlier + Math.Max(Total, _done), null, 0);
                (_epoch, _spansEpochs) = (labelled ?? line ?? _epoch, false);
            }
            else if (frame.Done < _done)
            {
                return false;
            }
            else if (labelled is not null)
            {
                _spansEpochs |= _earlier == 0 && isNewEpoch && _epoch is not null;
                _epoch = labelled;
            }

            (_done, _namesTraining) = (frame.Done, _namesTraining || frame.NamesTraining);
            _countsFromZero |= _epoch is { Number: 0 };
            if (_done > 0) _began ??= (_done, now);
            if (_began is var (from, at) && now - at >= s_measurable && _done > from)
            {
                Length = (now - at).TotalSeconds / (_done - from) * Math.Max(Total, _done);
            }

            return true;
        }
    }
}
