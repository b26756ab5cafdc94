using Lepton.Identity;

namespace Lepton.Benchmarks.Fleets;

/// <summary>A region's keys, and nodes that have joined it, each with a key and a certificate of its own.</summary>
/// <remarks>The nodes enter the register in one write, as thousands of single joins would take minutes.</remarks>
internal sealed class Enrolment : IDisposable
{
    private static readonly TimeSpan s_life = TimeSpan.FromDays(30);

    private readonly string _home = Directory.CreateTempSubdirectory("lepton-bench-keys-").FullName;
    private Member[] _members = [];

    public PapersFile[] Nodes { get; private set; } = [];

    private string Keys => Path.Combine(_home, "identity");

    public async Task Sign(string region, int nodes, CancellationToken cancel)
    {
        var options = new RegionIdentityOptions(Keys, new(MachineRole.Region, region), new("https://127.0.0.1"), s_life)
        {
            IsFirst = true,
        };
        using var identity = await RegionIdentity.Open(options, TimeProvider.System, Console.Error.WriteLine, cancel);
        (Nodes, _members) = (new PapersFile[nodes], new Member[nodes]);
        Parallel.For(0, nodes, new ParallelOptions { CancellationToken = cancel }, i =>
        {
            var (name, now) = (new MachineName(MachineRole.Node, region, NameOf(i)), DateTimeOffset.UtcNow);
            using var key = new OwnKey();
            using var signed = identity.Nodes.Sign(key.Request(), name, [], now, s_life);
            var text = new PapersText(signed.ExportCertificatePem(), key.Export(), identity.Papers.Now.Text.Roots);
            Nodes[i] = new PapersFile(Path.Combine(_home, "nodes", $"{name.Node}.json"), Papers.Of(text));
            _members[i] = new Member(name.HostName, Fingerprints.OfKey(signed), null, now);
        });
    }

    public static string NameOf(int node) => $"n{node:D5}";

    /// <summary>Makes the identity folder of a region that the first so many nodes have joined.</summary>
    public void CopyTo(string folder, int nodes)
    {
        new Register(Path.Combine(folder, "machines.json")).Change(_ => new() { Members = [.. _members.Take(nodes)] });
        foreach (var file in Directory.GetFiles(Keys)) File.Copy(file, Path.Combine(folder, Path.GetFileName(file)));
    }

    public void Dispose() => Directory.Delete(_home, recursive: true);
}
