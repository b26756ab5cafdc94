using System.Diagnostics;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Conservation.Tests.Fleets;

/// <summary>Waits for conditions, and repeats calls that fail for a passing reason, as a user would.</summary>
internal static class Patiently
{
    /// <summary>A pool keeps a silent machine for 5 minutes, and its task may have no other to run on.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);

    /// <exception cref="TimeoutException">It did not happen.</exception>
    public static async Task Until(string what, Func<Task<bool>> holds)
    {
        var (since, last) = (Stopwatch.StartNew(), "");
        for (var pause = 50; since.Elapsed < s_limit; pause = Math.Min(2 * pause, 800))
        {
            try
            {
                if (await holds()) return;
            }
            catch (LeptonException passing) when (ProblemCodes.IsTransient(passing.Code))
            {
                last = passing.Message;
            }

            await Task.Delay(pause);
        }

        throw new TimeoutException($"Waited in vain for {what}. {last}");
    }

    public static async Task<T> Ask<T>(Func<Task<T>> call)
    {
        T answer = default!;
        await Until("an answer", async () =>
        {
            answer = await call();
            return true;
        });
        return answer;
    }
}
