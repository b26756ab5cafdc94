using Lepton.Model;

namespace Lepton.Agent.Devices.Watching;

/// <summary>Decides which starts of tasks wait for a new check of the driver. Thread-safe.</summary>
/// <remarks>
/// The first task of each job on a GPU does. Its further tasks rely on that check for a time in proportion to its
/// cost, unless libraries were installed since.
/// </remarks>
internal sealed class DriverChecks(TimeProvider clock)
{
    /// <summary>So checks take a twentieth of the time of an array of short tasks.</summary>
    private const int ValidPerDuration = 20;

    private static readonly TimeSpan s_validAtMost = TimeSpan.FromSeconds(30);

    private readonly Dictionary<(string Uuid, JobId Job), Check> _checks = [];

    /// <param name="installation">See <see cref="ComputeChecks.Installation"/>.</param>
    /// <param name="check">Returns whether CUDA starts.</param>
    public Task Ensure(string uuid, JobId job, object? installation, Func<Task<bool>> check)
    {
        lock (_checks)
        {
            foreach (var (key, known) in _checks)
            {
                if (!IsValid(known, installation)) _checks.Remove(key);
            }

            if (!_checks.TryGetValue((uuid, job), out var own))
            {
                _checks[(uuid, job)] = own = new(installation, Task.Run(() => Run(check)));
            }

            return own.ValidUntil;
        }
    }

    private bool IsValid(Check check, object? installation) => Equals(check.Installation, installation)
        && (!check.ValidUntil.IsCompleted
            || (check.ValidUntil.IsCompletedSuccessfully && clock.GetUtcNow() < check.ValidUntil.Result));

    private async Task<DateTimeOffset> Run(Func<Task<bool>> check)
    {
        var began = clock.GetUtcNow();
        if (!await check()) return began;
        var now = clock.GetUtcNow();
        var valid = (now - began) * ValidPerDuration;
        return now + (valid < s_validAtMost ? valid : s_validAtMost);
    }

    private sealed record Check(object? Installation, Task<DateTimeOffset> ValidUntil);
}
