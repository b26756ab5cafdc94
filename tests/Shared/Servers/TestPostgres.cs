using System.Buffers.Binary;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Lepton.Tests.Shared;

/// <summary>
/// A PostgreSQL of this test process alone, started when the first test wants it: on loopback, in a temporary folder, with
/// fsync. Each region has a schema of its own there, so tests with regions of their own do not meet.
/// </summary>
internal sealed class TestPostgres : IAsyncDisposable
{
    /// <summary>For tests that look whether it turns up where it must not.</summary>
    public const string Password = "pine-marten-7";

    private static readonly Lazy<Task<TestPostgres>> s_shared = new(() => Start(ReservedPorts.Next()));

    private readonly string _folder;
    private readonly string _bin;
    private readonly int _port;
    private ServerProcess? _server;

    private TestPostgres(string folder, string bin, int port)
    {
        (_folder, _bin, _port) = (folder, bin, port);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => DisposeAsync().AsTask().GetAwaiter().GetResult();
    }

    /// <summary>Why tests that need it are skipped; null: it is there.</summary>
    public static string? Missing => Bin is null ? "No PostgreSQL is on this machine. Install it: apt-get install postgresql" : null;

    public string ConnectionString => $"Host=127.0.0.1;Port={_port};Database=postgres;Username=lepton;Password={Password}";

    public int Port => _port;

    /// <summary>Above all its processes; null: it is stopped.</summary>
    public int? Pid => _server?.Pid;

    private static string? Bin => Path.GetDirectoryName(
        ServerProcess.Find(
            "initdb",
            Directory.Exists("/usr/lib/postgresql")
                ? Directory.EnumerateDirectories("/usr/lib/postgresql").Order().Reverse().Select(v => Path.Combine(v, "bin"))
                : []));

    /// <summary>One server for all tests of this process.</summary>
    public static Task<TestPostgres> Shared() => s_shared.Value;

    /// <summary>Ends that one, if a test has asked for it.</summary>
    public static ValueTask EndShared() =>
        s_shared is { IsValueCreated: true, Value: { IsCompletedSuccessfully: true } started }
            ? started.Result.DisposeAsync()
            : ValueTask.CompletedTask;

    /// <summary>One for a test that stops it.</summary>
    public static async Task<TestPostgres> Start(int port)
    {
        var folder = Directory.CreateTempSubdirectory("lepton-postgres-").FullName;
        var secret = Path.Combine(folder, "password");
        await File.WriteAllTextAsync(secret, Password);
        if (IsRoot) await Run("chown", "-R", User, folder);
        var server = new TestPostgres(folder, Bin!, port);
        await Run(
            AsUser(
                Path.Combine(Bin!, "initdb"), "--no-sync", "-U", "lepton", "-A", "scram-sha-256", "--pwfile", secret,
                "-E", "UTF8", "--locale", "C", "-D", Path.Combine(folder, "data")));
        await server.Begin();
        return server;
    }

    /// <summary>Starts a synchronous standby: from then on, this server commits nothing without it.</summary>
    public async Task<TestPostgres> StartStandby(int port)
    {
        var folder = Directory.CreateTempSubdirectory("lepton-postgres-").FullName;
        if (IsRoot) await Run("chown", User, folder);
        await Run(
            AsUser(
                Tool("pg_basebackup"), "--no-sync", "--checkpoint", "fast", "--write-recovery-conf",
                "--dbname", Uri, "-D", Path.Combine(folder, "data")));
        var standby = new TestPostgres(folder, _bin, port);
        await standby.Begin();
        await Sql("ALTER SYSTEM SET synchronous_standby_names = '*'");
        await Sql("SELECT pg_reload_conf()");
        await Sql(
            """
            DO $$ BEGIN
              WHILE NOT EXISTS (SELECT FROM pg_stat_replication WHERE sync_state = 'sync') LOOP
                PERFORM pg_sleep(0.02), pg_stat_clear_snapshot();
              END LOOP;
            END $$
            """);
        return standby;
    }

    /// <summary>Lets this server commit without its standby.</summary>
    public async Task MakeAsynchronous()
    {
        await Sql("ALTER SYSTEM RESET synchronous_standby_names");
        await Sql("SELECT pg_reload_conf()");
    }

    /// <summary>The connection string that names this server first and the other one second.</summary>
    public string ConnectionStringWith(TestPostgres other) =>
        $"Host=127.0.0.1:{_port},127.0.0.1:{other._port};Database=postgres;Username=lepton;Password={Password}";

    /// <summary>Comes back read-only, as a former primary does after a failover.</summary>
    public async Task RestartAsStandby()
    {
        await Stop();
        await Run(AsUser("touch", Path.Combine(_folder, "data", "standby.signal")));
        await Begin();
    }

    public Task Promote() => Sql("SELECT pg_promote()");

    public Task Sql(string statement) => Run(Tool("psql"), "-X", "--dbname", Uri, "-c", statement);

    /// <summary>Starts it again with a self-signed certificate for its address, and returns that file.</summary>
    public async Task<string> UseCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=postgres", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var (now, data) = (DateTimeOffset.UtcNow, Path.Combine(_folder, "data"));
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        await File.WriteAllTextAsync($"{data}/server.crt", certificate.ExportCertificatePem());
        await File.WriteAllTextAsync($"{data}/server.key", key.ExportPkcs8PrivateKeyPem());
        await File.AppendAllTextAsync($"{data}/postgresql.conf", "ssl = on\n");
        await Run("chmod", "600", $"{data}/server.key");
        if (IsRoot) await Run("chown", "-R", User, _folder);
        await Stop();
        await Begin();
        return $"{data}/server.crt";
    }

    /// <summary>As after a loss of power.</summary>
    public async Task Stop()
    {
        if (_server is not null) await _server.DisposeAsync();
        _server = null;
    }

    /// <summary>Done when it lets people in: it listens before that.</summary>
    public async Task Begin()
    {
        var command = AsUser(
            Path.Combine(_bin, "postgres"), "-D", Path.Combine(_folder, "data"), "-p", $"{_port}",
            "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=", "-c", "shared_buffers=64MB",
            "-c", "max_connections=200", "-c", "fsync=on");
        _server = await ServerProcess.Start(_folder, AsksWhoWeAre, command);
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        if (Directory.Exists(_folder)) Directory.Delete(_folder, recursive: true);
    }

    private string Uri => $"postgresql://lepton:{Password}@127.0.0.1:{_port}/postgres";

    private static bool IsRoot => Environment.UserName == "root";

    /// <summary>It refuses to run as root.</summary>
    private static string User => File.ReadLines("/etc/passwd").Any(l => l.StartsWith("postgres:", StringComparison.Ordinal)) ? "postgres" : "nobody";

    /// <summary>The server may be on the PATH by a link, without the programs that were installed beside it.</summary>
    private string Tool(string name)
    {
        var server = new FileInfo(Path.Combine(_bin, "postgres"));
        return Path.Combine(Path.GetDirectoryName((server.ResolveLinkTarget(true) ?? server).FullName)!, name);
    }

    private static string[] AsUser(params string[] command) =>
        IsRoot ? ["setpriv", "--reuid", User, "--clear-groups", "--", .. command] : command;

    /// <summary>While it is still starting, it says so instead.</summary>
    private async Task<bool> AsksWhoWeAre()
    {
        const int Version = 3 << 16;
        var names = "user\0lepton\0database\0postgres\0\0"u8.ToArray();
        var hello = new byte[8 + names.Length];
        BinaryPrimitives.WriteInt32BigEndian(hello, hello.Length);
        BinaryPrimitives.WriteInt32BigEndian(hello.AsSpan(4), Version);
        names.CopyTo(hello, 8);
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, _port);
            var stream = client.GetStream();
            await stream.WriteAsync(hello);
            var kind = new byte[1];
            return await stream.ReadAsync(kind) == 1 && kind[0] == (byte)'R';
        }
        catch (Exception away) when (away is SocketException or IOException)
        {
            return false;
        }
    }

    private static async Task Run(params string[] command)
    {
        // Somewhere that the other user may stand.
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, RedirectStandardError = true, WorkingDirectory = "/" };
        using var process = Process.Start(start)!;
        var (output, error) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        if (process.ExitCode != 0) throw new InvalidOperationException($"{command[0]} failed: {await output}{await error}");
    }
}
