using System.Text.Json;
using Lepton.Cli.Replaying;
using Microsoft.Extensions.Time.Testing;

namespace Lepton.Cli.Tests.Replaying;

/// <summary>A folder in which <c>lepton replay</c> runs. Its clock stands still, so no budget ends.</summary>
internal sealed class ReplayDesk : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("lepton-replay-");

    public TimeProvider Time { get; set; } = new FakeTimeProvider();

    public string Out => PathOf("out");

    public string PathOf(string name) => Path.Combine(_folder.FullName, name);

    public string Write(string name, params IEnumerable<string> lines)
    {
        File.WriteAllLines(PathOf(name), lines);
        return PathOf(name);
    }

    public Task<CliRun> Run(params string[] args) => CliRun.Of(["replay", .. args, "--out", Out], "", time: Time);

    public async Task<string> Json(params string[] args)
    {
        var run = await Run([.. args, "-o", "json"]);
        Assert.True(run.Exit == 0, run.Err);
        return run.Out;
    }

    public async Task<ReplayReport> Report(params string[] args) =>
        JsonSerializer.Deserialize(await Json(args), ReplayJson.Default.ReplayReport)!;

    /// <summary>The message of a call that must be refused.</summary>
    public async Task<string> Refusal(params string[] args)
    {
        var run = await Run(args);
        Assert.Equal((ExitCodes.Usage, ""), (run.Exit, run.Out));
        return run.Err;
    }

    public void Dispose() => _folder.Delete(recursive: true);
}
