using System.Collections.Concurrent;
using System.Globalization;
using Lepton.Agent.Data;
using Lepton.Linux;
using Lepton.Model;
using Microsoft.Extensions.Logging;

namespace Lepton.Agent.Logs;

/// <summary>
/// Logs that their region did not have whole when their attempt was over. They lie in <c>logs/</c> of the state folder,
/// where every agent after this one finds them, until the region has them.
/// </summary>
/// <param name="name">Of their folder: what attempts have reported travels in the same way.</param>
internal sealed class LeftLogs(string stateFolder, IRegionData data, LogLimits limits, ILogger log, string name = "logs")
{
    /// <summary>Logs that are sent side by side.</summary>
    private const int Senders = 4;

    private const string Extension = ".log";

    private readonly string _folder = Path.Combine(stateFolder, name);
    private readonly ConcurrentDictionary<AttemptId, Left> _left = [];
    private readonly Lock _gate = new();
    private readonly Queue<Left> _waiting = new();
    private int _senders;
    private volatile bool _isStuck;     // the region takes none now

    /// <summary>What all logs of the agent share.</summary>
    public LogBudget Budget { get; } = new(limits.BytesPerSecond);

    /// <summary>Brings a log while its attempt runs.</summary>
    public LogShipper ShipperOf(AttemptId attempt, string file) => new(attempt, file, data, Budget, limits);

    /// <summary>Takes over what earlier agents left.</summary>
    public void Recover()
    {
        try
        {
            Directory.CreateDirectory(_folder);     // now: later the disk may be full
        }
        catch (IOException)
        {
            return;
        }

        foreach (var file in new DirectoryInfo(_folder).GetFiles("*" + Extension).OrderBy(f => f.LastWriteTimeUtc))
        {
            if (AttemptOf(Path.GetFileNameWithoutExtension(file.Name)) is { } attempt) Add(attempt, file.FullName);
        }
    }

    /// <summary>Takes the log of an attempt that is over; there is none when the region has it.</summary>
    public void Take(AttemptId attempt, string file)
    {
        if (FileCalls.StateOf(file) is not { Kind: not FileKind.Folder, SizeBytes: > 0 }) return;
        var kept = Path.Combine(_folder, Uri.EscapeDataString(attempt.ToString()) + Extension);
        try
        {
            Directory.CreateDirectory(_folder);
            // Without its state a log would go on at a wrong place.
            var state = file + LogShipper.StateExtension;
            if (File.Exists(state)) File.Move(state, kept + LogShipper.StateExtension, overwrite: true);
            File.Move(file, kept, overwrite: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            LogEvents.Refused(log, attempt, failure.Message);
            return;
        }

        Add(attempt, kept);
    }

    /// <summary>Returns when all have arrived, or when the region takes none now.</summary>
    public async Task Settled(CancellationToken cancel)
    {
        while (!_left.IsEmpty && !_isStuck) await Task.Delay(limits.LookEvery, cancel);
    }

    private void Add(AttemptId attempt, string file)
    {
        var left = _left[attempt] = new Left(attempt, ShipperOf(attempt, file));
        lock (_gate)
        {
            _waiting.Enqueue(left);
            if (_senders == Senders) return;
            _senders++;
        }

        BackgroundTask.Run(Send);
    }

    private async Task Send()
    {
        while (true)
        {
            Left? left;
            lock (_gate)
            {
                if (!_waiting.TryDequeue(out left))
                {
                    _senders--;
                    return;
                }
            }

            if (await Arrives(left)) continue;
            lock (_gate) _waiting.Enqueue(left);
            if (_isStuck) await Task.Delay(limits.AskAgain);
        }
    }

    /// <summary>True when there is nothing left to do for it.</summary>
    private async Task<bool> Arrives(Left left)
    {
        try
        {
            if (!_left.ContainsKey(left.Attempt)) return true;
            await left.Shipper.Resume(CancellationToken.None);

            // Readers give up on a log of which nothing arrives, so long logs take turns.
            var isLast = left.Shipper.Waiting <= limits.TurnBytes;
            if (isLast) await left.Shipper.Finish(CancellationToken.None);
            else await left.Shipper.Send(limits.TurnBytes, CancellationToken.None);
            _isStuck = false;
            if (!isLast) return false;
        }
        catch (Exception passing) when (passing is OperationCanceledException || Patience.IsPassing(passing))
        {
            _isStuck = true;
            return false;
        }
        catch (Exception refused)
        {
            LogEvents.Refused(log, left.Attempt, refused.Message);
        }

        if (_left.TryRemove(left.Attempt, out _)) left.Shipper.Remove();
        return true;
    }

    private static AttemptId? AttemptOf(string name)
    {
        var text = Uri.UnescapeDataString(name);
        var hash = text.LastIndexOf('#');
        if (hash < 0 || !TaskId.TryParse(text[..hash], out var task)) return null;
        return int.TryParse(text.AsSpan(hash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new AttemptId(task, number)
            : null;
    }

    private sealed record Left(AttemptId Attempt, LogShipper Shipper);
}
