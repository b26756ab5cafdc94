using System.Text;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.EndToEnd.Tests;

/// <summary>From the one who sets a secret to the program that reads it, over real silos and agents.</summary>
[Collection("fleet")]
public sealed class SecretTests
{
    [Fact]
    public async Task A_program_finds_its_secret_and_no_disk_does()
    {
        const string value = "correct-horse-battery-staple";
        await using var fleet = new SiloFleet("us-east", "eu-west");
        foreach (var region in (string[])["us-east", "eu-west"])
        {
            fleet.StartSilo(region);
            fleet.StartAgent(region);
        }

        await fleet.Eventually("both regions to be ready", "us-east", async c => (await c.ListRegionsAsync()).Items is { Length: 2 } all && all.All(r => r.State == "Ready"));
        var lepton = fleet.Client("us-east");
        await lepton.SetSecretAsync(new NewSecret { Name = "token", Value = value });
        var job = await lepton.SubmitAsync(
            """
            {"apiVersion": "lepton.dev/v1", "kind": "Task", "name": "reads", "placement": {"regions": ["eu-west"]},
             "run": {"script": "printf %s \"$TOKEN\" | sha256sum; echo $TOKEN; sleep 2",
                     "secrets": {"TOKEN": "token"}},
             "resources": {"cpus": 0.1, "memory": "64MiB"}}
            """,
            new SubmitOptions());
        await fleet.Eventually("the task to run", "us-east", async c => (await c.GetTaskAsync(job.Job)).State == "Running");
        Assert.Empty(FilesWith(fleet.Home, value));
        await fleet.Eventually("the task to succeed", "us-east", async c => (await c.GetTaskAsync(job.Job)).State == "Succeeded");
        var log = await lepton.ReadLogAsync(job.Job, new LogRead());
        Assert.StartsWith(Convert.ToHexStringLower(System.Security.Cryptography.SHA256.HashData(Encoding.UTF8.GetBytes(value))), Encoding.UTF8.GetString(log.Bytes.Span), StringComparison.Ordinal);
        Assert.Empty(FilesWith(fleet.Home, value));
        Assert.EndsWith("\n***\n", Encoding.UTF8.GetString(log.Bytes.Span), StringComparison.Ordinal);
        Assert.DoesNotContain(value, fleet.Output, StringComparison.Ordinal);
    }

    /// <summary>Stores and their logs, folders of agents, everything.</summary>
    private static List<string> FilesWith(string folder, string text)
    {
        var wanted = Encoding.UTF8.GetBytes(text);
        return [.. Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories).Where(file => Bytes(file).AsSpan().IndexOf(wanted) >= 0)];
    }

    private static byte[] Bytes(string file)
    {
        try
        {
            if (new FileInfo(file).Length == 0) return [];      // to open a named pipe would wait for a writer
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            var bytes = new byte[stream.Length];
            return bytes[..stream.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
        }
        catch (IOException)
        {
            return [];          // gone meanwhile
        }
    }
}
