using Lepton.Agent.Attempts;
using Lepton.Agent.Processes;

namespace Lepton.Agent.Containers;

/// <summary>Pulls a missing image, and tells a fault of the node from an image that cannot be had.</summary>
internal static class ImageFetch
{
    private const int Tries = 3;

    public static readonly TimeSpan PullLimit = TimeSpan.FromHours(1);

    private static readonly Backoff s_backoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    /// <summary>Engines have one exit code for all failures, so only their words mark a permanent one.</summary>
    private static readonly string[] s_permanent = ["not found", "unknown", "denied", "unauthorized", "invalid"];

    /// <exception cref="PreparationException">The image is not there.</exception>
    public static async Task Run(ContainerEngine engine, string image, CancellationToken cancel)
    {
        for (var tried = 1; ; tried++)
        {
            var daemon = engine.Daemon;
            var found = await engine.Call(["image", "inspect", "--format", "{{.Id}}", image], cancel);
            if (found.Ok) return;
            if (found.Code < 0) throw NodeFault(engine.Silent(found));
            var pulled = await engine.Call(["pull", "--quiet", image], cancel, PullLimit);
            if (pulled.Ok) return;
            if (await engine.Probe(cancel) is { } away) throw NodeFault(away);
            if (daemon != engine.Daemon) throw NodeFault("docker was restarted while the image was fetched");
            await BeforeRetry(image, pulled, tried, cancel);
        }
    }

    /// <summary>Waits after a failed pull.</summary>
    /// <exception cref="PreparationException">Another try would not help.</exception>
    public static Task BeforeRetry(string image, EngineCall pulled, int tried, CancellationToken cancel) =>
        tried == Tries || s_permanent.Any(word => pulled.Why.Contains(word, StringComparison.OrdinalIgnoreCase))
            ? throw new PreparationException(
                $"The image '{image}' is not on this machine and could not be pulled: {pulled.Why}. "
                + "Its name may be misspelt, or the engine may not be logged in to the registry.")
            : Task.Delay(s_backoff.Pause(tried), cancel);

    private static PreparationException NodeFault(string why) => new($"{why}.") { IsNodeFault = true };
}
