using Npgsql;

namespace Lepton.Hosting;

/// <summary>
/// A silo and its database often start together, and the database may be the slower one: a silo that starts waits for
/// it, however long that takes, and says so.
/// </summary>
public static class PostgresArrival
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>A person who comes later shall see it too.</summary>
    private static readonly TimeSpan s_sayAgain = TimeSpan.FromMinutes(1);

    /// <summary>Ends when the database lets this silo in.</summary>
    /// <param name="options">Which it is.</param>
    /// <param name="time">For pauses.</param>
    /// <param name="waits">Told why it waits: at once, when the reason changes, and each minute.</param>
    /// <param name="cancel">Nobody wants it any more.</param>
    /// <exception cref="Contracts.StoreUnavailableException">It refuses, and waiting does not help.</exception>
    public static async Task Await(PostgresStoreOptions options, TimeProvider time, Action<string> waits, CancellationToken cancel)
    {
        var (said, at) = ("", 0L);
        while (true)
        {
            try
            {
                await PostgresPooler.RequireSessions(options, cancel).ConfigureAwait(false);
                return;
            }
            catch (Exception away) when (away is NpgsqlException or IOException or TimeoutException && !cancel.IsCancellationRequested)
            {
                var why = PostgresFaults.Unavailable(PostgresText.NameOf(options), away, unknown: false);
                if (!PostgresFaults.IsPassing(away) || PostgresFaults.IsUntrusted(away)) throw why;
                if (why.Message != said || time.GetElapsedTime(at) >= s_sayAgain)
                {
                    (said, at) = (why.Message, time.GetTimestamp());
                    waits(said);
                }
            }

            await Task.Delay(s_pause, time, cancel).ConfigureAwait(false);
        }
    }
}
