using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Linux;
using Lepton.Tests.Shared;

namespace Lepton.Silo.Tests.SignIn;

/// <summary>Who reaches the grains of a region where callers sign in.</summary>
[Collection(SignedInFleet.Name)]
public sealed class GatewayGuardTests(SignedInFleet fleet)
{
    private const string Nobody = "65534";

    private int Gateway => fleet.Gateway(SignedInFleet.East).Port;

    [Fact]
    public async Task Programs_of_the_regions_user_need_no_key()
    {
        await using var lepton = new OrleansLepton(SignedInFleet.East, $"127.0.0.1:{Gateway}");
        Assert.Equal(SignedInFleet.East, (await lepton.GetRegionAsync(SignedInFleet.East)).Region);
    }

    [Fact]
    public async Task A_key_may_be_shown_all_the_same()
    {
        var key = (await fleet.Key("admin")).Token;
        await using var lepton = new OrleansLepton(SignedInFleet.East, $"127.0.0.1:{Gateway}", key);
        Assert.Equal(SignedInFleet.East, (await lepton.GetRegionAsync(SignedInFleet.East)).Region);
    }

    [Fact]
    [IntegrationTier]
    public async Task Programs_of_other_users_need_the_key_of_an_admin()
    {
        SkipUnlessRoot();
        var hello = await HelloOfOrleans();
        foreach (var (key, says, bytes) in new[]
        {
            ("", "Callers sign in here.", 0),
            ("lpt_forged_0000", "key", 0),
            ((await fleet.Key("submitter", "vision")).Token, "This needs the role admin", 0),
            ((await fleet.Key("operator")).Token, "This needs the role admin", 0),
            ((await fleet.Key("admin")).Token, "", 1),
        })
        {
            var answer = await AsNobody($"printf 'lepton-may %s\\n' '{key}' >&3; head -n 1 <&3", Gateway);
            Assert.Equal("0", await AsNobody($"printf 'lepton-may %s\\n' '{key}' >&3; head -n 5 <&3 | grep -c lep_local; true", Gateway));
            if (says.Length == 0) Assert.Empty(answer);
            else Assert.Contains(says, answer, StringComparison.Ordinal);
            var shown = key.Length == 0 ? "" : $"printf 'lepton-key %s\\n' '{key}' >&3; ";
            Assert.Equal($"{bytes}", await AsNobody($"{shown}printf '{hello}' >&3; head -c 1 <&3 | wc -c", Gateway));
        }
    }

    [Fact]
    public async Task Says_where_the_api_takes_a_good_key()
    {
        var api = $"{fleet.Server(SignedInFleet.East)}\n";
        Assert.Equal(("", $"{api}api\n\n\n"), await Said((await fleet.Key("admin")).Token));
        var (why, there) = await Said((await fleet.Key("submitter", "vision")).Token);
        Assert.StartsWith("This needs the role admin", why, StringComparison.Ordinal);
        Assert.Equal($"{api}\n\n\n", there);
        (why, there) = await Said("lep_forged_0000");
        Assert.Contains("is not known here", why, StringComparison.Ordinal);
        Assert.Empty(there.Trim());
        (why, there) = await Said("");      // the region's user runs this program
        Assert.Equal(("", $"{api}api\n\n"), (why, there[..there.IndexOf("lep_local_", StringComparison.Ordinal)]));
        var lent = await fleet.As(there.Split('\n')[3]).WhoAmIAsync();
        Assert.Equal(("local", AccessRoles.Admin), (lent.Name, lent.Role));
        Assert.Equal(401, (await fleet.Ask(HttpMethod.Get, "/api/v1/me", "lep_local_0000")).Status);

        async Task<(string? Why, string There)> Said(string key)
        {
            using var client = new TcpClient();
            await client.ConnectAsync(fleet.Gateway(SignedInFleet.East));
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"lepton-may {key}\n"));
            using var answer = new StreamReader(client.GetStream(), Encoding.UTF8);
            var first = await answer.ReadLineAsync();
            client.Client.Shutdown(SocketShutdown.Send);
            return (first, await answer.ReadToEndAsync());
        }
    }

    [Fact]
    [IntegrationTier]
    public async Task A_revoked_key_ends_what_it_has_opened()
    {
        SkipUnlessRoot();
        var made = await fleet.Key("admin");
        var script = $"printf 'lepton-key %s\\n' '{made.Token}' >&3; printf '{await HelloOfOrleans()}' >&3; "
            + "head -c 1 <&3 | wc -c; cat <&3 >/dev/null; echo ended";
        using var client = Begin("setpriv", AsUserNobody(script, Gateway));
        Assert.Equal("1", (await client.StandardOutput.ReadLineAsync())?.Trim());

        await fleet.As(fleet.OwnerKey(SignedInFleet.East)).RevokeKeyAsync(made.Key.Id);

        Assert.Equal("ended", await client.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(4)));
        await client.WaitForExitAsync();
    }

    [Fact]
    [IntegrationTier]
    public async Task Nobody_else_speaks_as_a_silo()
    {
        SkipUnlessRoot();
        const string Heard = "0", Ended = "1";          // a silo speaks first
        const string Script = "read -t 60 -N 1 -u 3; echo $?";
        var port = fleet.SiloPort(SignedInFleet.East);
        Assert.Equal(Heard, await Run("bash", ["-c", Connected(Script, port)]));
        Assert.Equal(Ended, await AsNobody(Script, port));
    }

    [Fact]
    public async Task A_client_says_at_once_why_it_is_not_let_in()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var gateway = Refuse(listener, "Callers sign in here.");
        await using var client = new OrleansLepton(SignedInFleet.East, listener.LocalEndpoint.ToString()!);
        var refused = await Assert.ThrowsAsync<LeptonException>(() => client.GetRegionAsync(SignedInFleet.East));
        Assert.Equal(ProblemCodes.NotSignedIn, refused.Code);
        Assert.Contains("Callers sign in here.", refused.Message, StringComparison.Ordinal);
        listener.Stop();
        await Assert.ThrowsAnyAsync<Exception>(() => gateway);
    }

    /// <summary>Ends every connection, and answers whoever asks why.</summary>
    private static async Task Refuse(TcpListener listener, string why)
    {
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync();
            var first = new byte[1];
            if (await client.GetStream().ReadAsync(first) == 0 || first[0] != 'l') continue;
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"{why}\n"));
        }
    }

    private static void SkipUnlessRoot() =>
        Assert.SkipUnless(ConnectionOwner.Own == 0, "Only root can start a program as another user.");

    /// <summary>What an Orleans client of this region says first, as printf writes it.</summary>
    private static async Task<string> HelloOfOrleans() =>
        string.Concat((await OrleansHello.Of(SignedInFleet.East)).Select(b => $"\\x{b:x2}"));

    private static Task<string> AsNobody(string script, int port) => Run("setpriv", AsUserNobody(script, port));

    private static string[] AsUserNobody(string script, int port) =>
        ["--reuid", Nobody, "--regid", Nobody, "--clear-groups", "bash", "-c", Connected(script, port)];

    private static string Connected(string script, int port) => $"exec 3<>/dev/tcp/127.0.0.1/{port}; {script}";

    private static async Task<string> Run(string program, string[] arguments)
    {
        using var process = Begin(program, arguments);
        var text = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
        return text.Trim();
    }

    private static Process Begin(string program, string[] arguments) => Process.Start(
        new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, WorkingDirectory = "/" })!;
}
