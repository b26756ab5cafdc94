using Lepton.Client;

namespace Lepton.Cli.Drills;

/// <summary>Where one region of a drill runs. It takes three ports of loopback, beginning with its API.</summary>
internal sealed record DrillSite(string Region, int Port)
{
    public const int Ports = 3;

    /// <summary>The first one owns the work, and is lost. Its buddies follow, best first.</summary>
    public static IReadOnlyList<string> Names { get; } = ["us-east", "eu-west", "ap-south"];

    public Uri Http => new($"http://127.0.0.1:{Port}/");

    public string Gateway => $"127.0.0.1:{Port + 1}";

    public int SiloPort => Port + 2;

    /// <summary>Its address for other machines; null: all regions are on this one.</summary>
    public Uri? Https { get; init; }

    /// <summary>The words before a command that make it run at this site.</summary>
    public IReadOnlyList<string> Enter { get; init; } = [];

    public Func<Uri, HttpClient> Connect { get; init; } = static server => HttpLepton.NewHttpClient(server);

    /// <summary>All regions on this machine, on neighbouring ports.</summary>
    public static IReadOnlyList<DrillSite> From(int port) =>
        [.. Names.Select((name, i) => new DrillSite(name, port + (i * Ports)))];
}
