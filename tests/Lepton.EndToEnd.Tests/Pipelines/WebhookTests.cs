using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Pipelines;

[LongTier]
public sealed class WebhookTests
{
    private const string Region = "us-east", Secret = "a secret of the test";

    private Task<HttpListenerContext>? _next;

    [Fact]
    public async Task A_signed_call_outlives_a_killed_silo_and_follows_no_redirect()
    {
        await using var fleet = new SiloFleet(Region);
        using var receiver = new HttpListener();
        var address = await Listen(fleet, receiver);
        await Start(fleet);

        var job = await Submit(fleet, "chat");
        var refused = await Next(receiver);
        refused.Response.StatusCode = 503;
        refused.Response.Close();
        await fleet.Kill(Region);
        await Start(fleet);
        await State(fleet, job, "Delivered", receiver, call =>
        {
            using var reader = new StreamReader(call.Request.InputStream);
            var (body, headers) = (reader.ReadToEnd(), call.Request.Headers);
            var signed = Encoding.UTF8.GetBytes($"{headers["webhook-id"]}.{headers["webhook-timestamp"]}.{body}");
            var signature = Convert.ToBase64String(HMACSHA256.HashData(Encoding.UTF8.GetBytes(Secret), signed));
            Assert.Equal($"v1,{signature}", headers["webhook-signature"]);
            Assert.Equal("Lepton-Webhook", call.Request.UserAgent);
            Assert.Equal(refused.Request.Headers["webhook-id"], headers["webhook-id"]);
            using var sent = JsonDocument.Parse(body);
            Assert.Equal("Succeeded", sent.RootElement.GetProperty("data").GetProperty("state").GetString());
        });

        await State(fleet, await Submit(fleet, "moved"), "Failed", receiver, call =>
        {
            Assert.NotEqual("/elsewhere", call.Request.Url!.AbsolutePath);
            call.Response.StatusCode = 307;
            call.Response.RedirectLocation = $"{address}elsewhere";
        });
        var unlisted = await Assert.ThrowsAsync<LeptonException>(() => Submit(fleet, "other"));
        Assert.Contains("no webhook 'other'", unlisted.Message);
    }

    [Fact]
    public async Task A_hung_task_is_reported_and_resumes_from_its_checkpoint()
    {
        await using var fleet = new SiloFleet(Region);
        using var receiver = new HttpListener();
        await Listen(fleet, receiver);
        await Start(fleet);
        const string Spec = """
            apiVersion: lepton.dev/v1
            kind: Task
            name: hangs
            notify: chat
            progress: 5s
            run: {script: 'cd $CHECKPOINT_DIR; [ -e state ] || { echo 1 >state; sleep 600; }'}
            """;
        var lepton = fleet.Client(Region);

        var job = (await lepton.SubmitAsync(Spec, new SubmitOptions())).Job;

        var types = new HashSet<string?>();
        while (types.Count < 2)
        {
            var call = await Next(receiver);
            using var sent = await JsonDocument.ParseAsync(call.Request.InputStream);
            types.Add(sent.RootElement.GetProperty("type").GetString());
            Close(call);
        }

        Assert.Equal(["job.ended", "job.stalled"], types.Order());
        Assert.Equal(["Stalled", "Completed"], (await lepton.GetTaskAsync($"{job}/0")).Attempts.Select(a => a.End));
    }

    [Fact]
    public async Task A_failing_service_is_reported_again_no_sooner_than_the_receiver_asks()
    {
        await using var fleet = new SiloFleet(Region);
        using var receiver = new HttpListener();
        await Listen(fleet, receiver);
        await Start(fleet);
        await fleet.Client(Region).ApplyServiceAsync(
            "apiVersion: lepton.dev/v1\nkind: Service\nname: broken\nnotify: chat\nrun: exit 3");

        var refused = await Next(receiver);
        var since = System.Diagnostics.Stopwatch.StartNew();
        (refused.Response.StatusCode, refused.Response.Headers["Retry-After"]) = (429, "5");
        Close(refused);
        var call = await Next(receiver);

        Assert.True(since.Elapsed > TimeSpan.FromSeconds(4), $"It was called again after {since.Elapsed}.");
        using var sent = await JsonDocument.ParseAsync(call.Request.InputStream);
        Assert.Equal("service.failing", sent.RootElement.GetProperty("type").GetString());
        Assert.Contains("exit code 3", sent.RootElement.GetProperty("data").GetProperty("message").GetString());
    }

    private static async Task<string> Listen(SiloFleet fleet, HttpListener receiver)
    {
        var address = $"http://127.0.0.1:{ReservedPorts.Next()}/";
        receiver.Prefixes.Add(address);
        receiver.Start();
        await File.AppendAllTextAsync(fleet.FileOf(Region), $$"""

            webhooks:
              - {name: chat, url: "{{address}}chat", secret: {{Secret}} }
              - {name: moved, url: "{{address}}moved", secret: {{Secret}} }
            """);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(fleet.FileOf(Region), UnixFileMode.UserRead);
        return address;
    }

    private static Task Start(SiloFleet fleet)
    {
        fleet.StartSilo(Region);
        fleet.StartAgent(Region);
        return fleet.Eventually("a node", Region, async l => (await l.ListRegionsAsync()).Items[0].ReadyNodes > 0);
    }

    private static async Task<string> Submit(SiloFleet fleet, string webhook)
    {
        var spec = $"apiVersion: lepton.dev/v1\nkind: Task\nname: told\nnotify: {webhook}\nrun: {{handler: noop}}";
        return (await fleet.Client(Region).SubmitAsync(spec, new SubmitOptions())).Job;
    }

    private static Task<HttpListenerContext> Next(HttpListener receiver) =>
        receiver.GetContextAsync().WaitAsync(Fleet.Patience);

    /// <summary>Answers calls until the job's webhook has this state.</summary>
    private Task State(
        SiloFleet fleet, string job, string state, HttpListener receiver, Action<HttpListenerContext> answer) =>
        fleet.Eventually($"the webhook to be {state}", Region, async lepton =>
        {
            if ((_next ??= receiver.GetContextAsync()).IsCompleted)
            {
                var call = await _next;
                _next = null;
                answer(call);
                Close(call);
            }

            return (await lepton.GetJobAsync(job)).Webhooks!.Value[0].State == state;
        });

    /// <summary>The caller may be the silo that was killed.</summary>
    private static void Close(HttpListenerContext call)
    {
        try
        {
            call.Response.Close();
        }
        catch (Exception gone) when (gone is HttpListenerException or IOException)
        {
            call.Response.Abort();
        }
    }
}
