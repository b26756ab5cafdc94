using System.Diagnostics;
using System.Security.Cryptography;
using Lepton.Model;

namespace Lepton.Cloud.Tests;

/// <summary>The user data of a machine without an agent. A stand-in for curl serves a file and keeps reports.</summary>
public sealed class AgentDownloadTests : IDisposable
{
    private const string Prepare = """
        mkdir -p bin lepton/local/agent
        printf '%s\n' '#!/bin/sh' 'exit $BROKEN' >lepton/lepton
        printf '%s\n' '#!/bin/sh' 'echo "the agent runs"' >lepton/local/agent/Lepton.Agent
        cat >bin/curl <<'END'
        #!/bin/sh
        while [ $# != 0 ]; do
          case $1 in
            --data-raw) echo "reported: $2"; exit ;;
            -o) [ "$3" = "https://127.0.0.1/it's" ] || { echo 'curl: (22) 404' >&2; exit 22; }; exec cp served "$2" ;;
          esac
          shift
        done
        END
        chmod +x bin/curl lepton/lepton lepton/local/agent/Lepton.Agent
        tar -czf served lepton
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("lepton-download's-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("", "^the agent runs$")]
    [InlineData("hash", "^reported: The download of the agent has the SHA-256 [0-9a-f]{64}, and not 0{64}.$")]
    [InlineData("url", @"^reported: The download of the agent failed: curl: \(22\) 404$")]
    [InlineData("platform", "^reported: Its image has no /no/agent. Neither .* has a release for linux-")]
    [InlineData("program", "^reported: The release does not run on it")]
    public async Task The_agent_runs_only_from_a_download_with_the_right_hash(string wrong, string printed)
    {
        await Run(Prepare);
        var served = await File.ReadAllBytesAsync($"{_folder}/served");
        var hash = wrong == "hash" ? new('0', 64) : Convert.ToHexString(SHA256.HashData(served));
        var url = wrong == "url" ? "https://127.0.0.1/other" : "https://127.0.0.1/it's";
        string[] platforms = wrong == "platform" ? [] : ["linux-x64", "linux-arm64"];
        var download = new AgentDownload([.. platforms.Select(one => new AgentArchive(one, url, hash, true))], "url");
        var image = Orders.Image with { Command = ["/no/agent"], Folder = $"{_folder}/state", Download = download };
        var start = AgentStart.For("gpu-1", new("gpu", "big", "a", Market.OnDemand), Orders.Type, "word", image, null);

        var output = await Run(
            $"export PATH=\"$PWD/bin:$PATH\" BROKEN={(wrong == "program" ? 1 : 0)}\n{start.UserData}");

        Assert.Matches(printed, output);
        Assert.Equal(wrong == "", Directory.Exists($"{_folder}/state/release"));
    }

    private async Task<string> Run(string script)
    {
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-ec", script])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
        })!;
        var output = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        return output.TrimEnd('\n');
    }
}
