using System.Diagnostics;
using System.Text.RegularExpressions;
using Lepton.Local.Sample;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Manual.Guides;

/// <summary>
/// The terminal of one reader, in a folder with the files of one page. Commands run on a pseudo-terminal, because
/// <c>lepton</c> prints other text to a pipe. Ports and the folder appear as the pages name them.
/// </summary>
internal sealed class GuideTerminal(GuideFleet fleet, string home) : IDisposable
{
    private const string ShownFolder = "/home/me/project";

    private readonly string _folder = Directory.CreateDirectory($"{home}/project").FullName;
    private readonly int _appPort = ReservedPorts.Next();
    private Process? _app;

    private (int Shown, int Real)[] Ports =>
        [(8080, fleet.Server.Port), (8080, fleet.WithoutFailover.Port), (9100, fleet.WebhookPort), (5000, _appPort)];

    /// <summary>Saves the page's files, and starts the example app that it names.</summary>
    public async Task Prepare(GuidePage page)
    {
        foreach (var (name, content) in page.Files) await File.WriteAllTextAsync($"{_folder}/{name}", Real(content));
        await File.WriteAllTextAsync($"{home}/variables", "");
        if (page.Text.Contains("dotnet run --project infra/examples/training", StringComparison.Ordinal))
            await StartApp(Programs.Training, "--Lepton:Gateway", fleet.Gateway);
        if (page.Text.Contains("dotnet run --project infra/examples/scoring", StringComparison.Ordinal))
            await StartApp(Programs.Scoring, "--lepton", $"{fleet.WithoutFailover}");
    }

    /// <summary>Runs a command, and returns what is then on the screen. Its variables stay for the next one.</summary>
    public async Task<string> Run(string command)
    {
        var script = $$"""
            stty cols 120 rows 50
            lepton() { dotnet '{{Programs.Cli}}' "$@"; }
            set -a
            source '{{home}}/variables'
            {{Real(command)}}
            export -p >'{{home}}/variables'
            """;
        var start = new ProcessStartInfo("script", ["-qc", script, "/dev/null"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            WorkingDirectory = _folder,
            Environment =
            {
                ["SHELL"] = "/bin/bash", ["TERM"] = "xterm", ["NO_COLOR"] = "1", ["TZ"] = "UTC", ["no_proxy"] = "*",
                ["LEPTON_SERVER"] = $"{fleet.WithoutFailover}", ["XDG_CONFIG_HOME"] = home, ["XDG_STATE_HOME"] = home,
            },
        };
        using var process = Process.Start(start)!;
        var (received, waited) = (process.StandardOutput.ReadToEndAsync(), LoadAdjustedStopwatch.StartNew());
        while (!await TaskWait.EndsWithin(received, TimeSpan.FromSeconds(1)))
        {
            if (waited.Read() < Fleet.Patience) continue;
            process.Kill(entireProcessTree: true);
            Assert.Fail($"This command does not end: {command}\n{await received}\n{fleet.Output}");
        }

        return Ports.Aggregate(
            ShownOutput.Screen(await received).Replace(_folder, ShownFolder, StringComparison.Ordinal),
            (text, port) => WithPort(text, port.Real, port.Shown));
    }

    public void Dispose()
    {
        _app?.Kill();
        _app?.Dispose();
    }

    private static string WithPort(string text, int from, int to) =>
        Regex.Replace(text, $@"(?<=127\.0\.0\.1:|127\.0\.0\.1"", |localhost:){from}\b", $"{to}");

    private string Real(string text) => Ports.Aggregate(text, (each, port) => WithPort(each, port.Shown, port.Real));

    private async Task StartApp(string program, params string[] arguments)
    {
        // An app writes into its folder and uploads it, so it must not share that with another test.
        using (var copy = Process.Start("cp", ["-R", Path.GetDirectoryName(program)!, $"{home}/app"]))
        {
            await copy.WaitForExitAsync();
        }

        var (address, own) = ($"http://127.0.0.1:{_appPort}", $"{home}/app/{Path.GetFileName(program)}");
        _app = Process.Start(new ProcessStartInfo("dotnet", [own, "--urls", address, .. arguments])
        {
            RedirectStandardOutput = true,
        })!;
        while (await _app.StandardOutput.ReadLineAsync() is { } line && !line.Contains(address)) continue;
        _ = _app.StandardOutput.ReadToEndAsync();
    }
}
