using System.Security.Authentication;
using Lepton.Contracts;
using Npgsql;

namespace Lepton.Hosting;

/// <summary>Turns what PostgreSQL and the way to it say into what happened, where, and what to do.</summary>
internal static class PostgresFaults
{
    private const string TlsAdvice = "Its certificate must be for its host name. For a private authority, add "
        + "`Root Certificate=FILE` to store.postgres";

    /// <summary>Npgsql gives this no code of its own, and reports it like a missing password or primary.</summary>
    private const string NoTlsAdvice = "If it has no certificate, give it one. On a network that you trust, you can "
        + "add `SSL Mode=Prefer` to store.postgres instead";

    /// <summary>
    /// The server has refused a statement: nothing of the group was written. A division by zero is the fence: why it is
    /// closed has to be asked.
    /// </summary>
    public static bool IsRefusal(Exception error) => error is PostgresException { SqlState: var state }
        && !IsGoingDown(state)
        && !state.StartsWith("08", StringComparison.Ordinal)
        && state != PostgresErrorCodes.DivisionByZero;

    /// <summary>The server is away, or on its way down or up: another try may succeed.</summary>
    public static bool IsPassing(Exception error) => error is PostgresException { SqlState: var state }
        ? IsGoingDown(state) || state is PostgresErrorCodes.TooManyConnections || state.StartsWith("08", StringComparison.Ordinal)
        : error is NpgsqlException or IOException or TimeoutException or System.Net.Sockets.SocketException;

    /// <summary>The server's certificate was refused.</summary>
    public static bool IsUntrusted(Exception error) =>
        error is AuthenticationException || (error.InnerException is { } inner && IsUntrusted(inner));

    /// <summary>The server is a standby. During a failover it, or another one, soon takes writes.</summary>
    public static bool IsReadOnly(Exception error) =>
        error is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction };

    /// <summary>Several silos wanted the same rows: repeated, it succeeds.</summary>
    public static bool IsClash(Exception error) => error is PostgresException
    {
        SqlState: PostgresErrorCodes.DeadlockDetected or PostgresErrorCodes.SerializationFailure or PostgresErrorCodes.LockNotAvailable,
    };

    public static StoreUnavailableException Unavailable(string name, Exception error, bool unknown)
    {
        if (error is StoreUnavailableException known) return known;
        var (what, advice) = error is PostgresException said
            ? Explain(said)
            : AzureIdentity.NoToken(error) is { } noToken ? (noToken, AzureIdentity.Advice)
            : IsUntrusted(error) ? ($"has not proved who it is ({Root(error)})", TlsAdvice)
            : error is NpgsqlException { InnerException: null } ? ($"cannot be used ({Root(error)})", NoTlsAdvice)
            : ($"cannot be reached ({Root(error)})", "It may be down or unreachable; the region recovers by itself");
        return new StoreUnavailableException($"The {name} {what}. {advice}.", unknown, error);
    }

    public static StoreUnavailableException ShutOut(string name) => new(
        $"The {name} takes nothing more from this silo: others of the region have declared it dead, or another one "
        + "has taken over. Restart it; a region with several silos has `cluster` in their files.",
        false);

    private static bool IsGoingDown(string state) =>
        state is PostgresErrorCodes.AdminShutdown or PostgresErrorCodes.CrashShutdown or PostgresErrorCodes.CannotConnectNow;

    private static (string What, string Advice) Explain(PostgresException said) => said.SqlState switch
    {
        PostgresErrorCodes.InvalidPassword or PostgresErrorCodes.InvalidAuthorizationSpecification =>
            (
                $"does not let this silo in: {Text(said)}",
                "Correct user and password, in store.postgres or in PGPASSWORD or PGPASSFILE. "
                + "A managed identity needs a role of its name"),
        PostgresErrorCodes.InvalidCatalogName => ($"is not there: {Text(said)}", "Create it with createdb"),
        PostgresErrorCodes.InsufficientPrivilege =>
            ($"refuses: {Text(said)}", "Let this user make a schema there: GRANT CREATE ON DATABASE"),
        PostgresErrorCodes.DiskFull =>
            ("has no space: its disk is full", "Free space there; the region then recovers by itself"),
        PostgresErrorCodes.ReadOnlySqlTransaction =>
            ("is read-only", "It may be a replica. Name the server that takes writes"),
        PostgresErrorCodes.TooManyConnections =>
            ($"takes no more connections: {Text(said)}", "Raise its max_connections"),
        _ => ($"fails: {Text(said)} ({said.SqlState})", "Check the server's log"),
    };

    private static string Text(PostgresException said) => said.MessageText.TrimEnd('.');

    private static string Root(Exception error)
    {
        while (error.InnerException is { } inner) error = inner;
        return error.Message.TrimEnd('.');
    }
}
