using System.Data.Common;
using System.Net;
using Npgsql;

namespace Lepton.Hosting;

/// <summary>A connection string: read, completed, and told of without its secrets.</summary>
internal static class PostgresText
{
    public const string Example = "Host=db.example.org;Database=lepton;Username=lepton";

    /// <summary>What to write instead; null: it is fine. Nothing of the text stands in it, as that may be a password.</summary>
    public static string? Fault(string text)
    {
        if (string.IsNullOrWhiteSpace(text)) return $"a connection string such as {Example}";
        if (text.Split('=')[0].Contains("://", StringComparison.Ordinal))
        {
            return $"names and values instead of an address, as in {Example}";
        }

        try
        {
            var read = new NpgsqlConnectionStringBuilder(text);
            if (read.Host?.Contains('=', StringComparison.Ordinal) == true)
            {
                return $"';' between the names, not blanks as psql has them, as in {Example}";
            }

            return Complete(text, "").Host is null ? $"a Host as well, as in {Example}" : null;
        }
        catch (Exception wrong) when (wrong is ArgumentException or FormatException or InvalidCastException)
        {
            return $"a connection string such as {Example}; a value with ';' or '=' stands in single quotes";
        }
    }

    /// <summary>What a valid text must have for a managed identity; null: it is fine.</summary>
    public static string? IdentityFault(string text) => Complete(text, "") switch
    {
        { Password: not null } or { Passfile: not null } => "no Password or Passfile in store.postgres",
        { Username: null } => "a Username in store.postgres: the identity's role in the database",
        _ when IsUnverified(text) => "SSL Mode=VerifyFull in store.postgres: any other server could take the token",
        _ => null,
    };

    /// <summary>For messages; without user and password.</summary>
    public static string NameOf(PostgresStoreOptions options)
    {
        var text = Complete(options.ConnectionString, options.Region);
        var at = text.Host?.Contains(',', StringComparison.Ordinal) == true ? text.Host : $"{text.Host}:{text.Port}";
        return $"PostgreSQL database '{text.Database ?? text.Username ?? Environment.GetEnvironmentVariable("PGDATABASE")}' at {at}";
    }

    /// <summary>Says whether a server on another machine is trusted without a check of its certificate.</summary>
    public static bool IsUnverified(string text) =>
        Complete(text, "") is { SslMode: not (SslMode.VerifyCA or SslMode.VerifyFull) } read && IsRemote(read);

    /// <summary>With what the store wants where the text says nothing.</summary>
    public static NpgsqlConnectionStringBuilder Complete(string text, string region)
    {
        var said = new DbConnectionStringBuilder { ConnectionString = text };
        var built = new NpgsqlConnectionStringBuilder(text)
        {
            // Nobody leaves settings behind on a connection, so nothing needs to be reset: half of the server's time.
            NoResetOnClose = true,
            // Errors of the server may quote values of rows; the reason is enough.
            IncludeErrorDetail = false,
        };
        if (built.Host is null && Variable("PGHOST") is { } host)
        {
            // Npgsql reads most variables of libpq by itself, but not these.
            built.Host = host;
            built.Database ??= Variable("PGDATABASE");
            if (!Says("Port") && Variable("PGPORT") is { } port) built["Port"] = port;
        }

        if (!Says("SSL Mode", "SslMode")
            && (Variable("PGSSLMODE") ?? (IsRemote(built) ? nameof(SslMode.VerifyFull) : null)) is { } mode)
        {
            built.SslMode = Enum.Parse<SslMode>(mode.Replace("-", "", StringComparison.Ordinal), ignoreCase: true);
        }

        if (!Says("Application Name", "ApplicationName")) built.ApplicationName = $"lepton {region}";
        if (!Says("Timeout", "Connection Timeout")) built.Timeout = 5;
        if (!Says("Command Timeout", "CommandTimeout")) built.CommandTimeout = 15;
        if (!Says("Maximum Pool Size", "Max Pool Size", "MaxPoolSize")) built.MaxPoolSize = 16;
        if (!Says("Max Auto Prepare", "MaxAutoPrepare")) built.MaxAutoPrepare = 60;
        if (!Says("Auto Prepare Min Usages", "AutoPrepareMinUsages")) built.AutoPrepareMinUsages = 2;
        if (!Says("Tcp Keepalive", "TcpKeepAlive")) built.TcpKeepAlive = true;
        if (built.Host?.Contains(',', StringComparison.Ordinal) == true)
        {
            built.TargetSessionAttributes ??= "primary";
            if (!Says("Host Recheck Seconds", "HostRecheckSeconds")) built.HostRecheckSeconds = 1;
        }

        return built;

        bool Says(params ReadOnlySpan<string> names)
        {
            foreach (var name in names)
            {
                if (said.ContainsKey(name)) return true;
            }

            return false;
        }
    }

    private static bool IsRemote(NpgsqlConnectionStringBuilder text)
    {
        return !(text.Host ?? "").Split(',', StringSplitOptions.TrimEntries).All(IsLocal);

        // A host that begins with / or @ is a Unix socket.
        static bool IsLocal(string host) => host is ['/' or '@', ..]
            || host.Split(':')[0].Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || (IPEndPoint.TryParse(host, out var end) && IPAddress.IsLoopback(end.Address));
    }

    private static string? Variable(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;
}
