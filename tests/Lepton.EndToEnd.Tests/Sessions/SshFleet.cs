using Lepton.Client;
using Lepton.Tests.Shared;

namespace Lepton.EndToEnd.Tests.Sessions;

/// <summary>
/// A region with sign-in. Team vision's node runs tasks as a user without an account, and team nlp's node as root.
/// </summary>
public sealed class SshFleet : IAsyncDisposable
{
    private const string Region = "us-east";

    private readonly SiloFleet _fleet = new(Region) { NodeSize = ["--cpus", "8", "--memory", "64GiB"] };
    private Task? _started, _image;

    internal Laptop Owner { get; private set; } = null!;

    /// <summary>Returns the machine of a person who has signed in with a new key of this name.</summary>
    internal async Task<Laptop> SignIn(string name, string team, string role = "submitter")
    {
        SshImage.SkipWithoutPrograms();
        await (_started ??= Start());
        var key = (await Owner.Run($"lepton key create --role {role} --team {team} --name {name}")).Trim();
        var server = _fleet.Server(Region);
        var laptop = new Laptop(Path.Combine(_fleet.Home, $"{name}'s 100% home"))
        {
            Api = new HttpLepton(HttpLepton.NewHttpClient(server)) { Token = key },
        };
        await laptop.Run($"echo {key} | lepton login --key --server {server}");
        return laptop;
    }

    internal Task Image() => _image ??= SshImage.Make(_fleet.Home);

    internal Task Eventually(string what, Laptop of, Func<ILepton, Task<bool>> holds) =>
        Fleet.Eventually(what, of.Api, holds, () => _fleet.Output);

    public ValueTask DisposeAsync() => _fleet.DisposeAsync();

    private async Task Start()
    {
        await File.AppendAllTextAsync(
            _fleet.FileOf(Region), "signIn: {required: true}\nplanning: {minimumRun: 1s}\n");
        _fleet.StartSilo(Region);
        var data = Path.Combine(_fleet.Home, Region);
        Owner = new Laptop(Path.Combine(_fleet.Home, "owner"), data);
        string[] node = ["--containers", "podman", "--devices", "emulated:1xH100", "--teams"];
        _fleet.StartAgent(Region, "n01", [.. node, "vision", "--team-isolation", "users"], ("PATH", Laptop.SystemPath));
        _fleet.StartAgent(
            Region, "n02", [.. node, "nlp,default", "--team-isolation", "none"], ("PATH", Laptop.SystemPath));
        await _fleet.Eventually("both nodes", Region, async _ => File.Exists(Path.Combine(data, "owner-key.json"))
            && (await Owner.Try("lepton nodes | grep -c Ready")).Output == "2\n");
    }
}
