using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>The release that the three commands of the manual install. They run on first use, as they stand.</summary>
public sealed class FirstRelease : IAsyncDisposable
{
    private ChartRelease? _release;
    private Task? _installed;

    /// <summary>What each of the commands has printed.</summary>
    internal List<string> Outputs { get; } = [];

    public async ValueTask DisposeAsync()
    {
        if (_release is not { } release) return;
        await release.DisposeAsync();
        // A lab that is kept can then take the next run.
        await release.Lab.Run("rm", "-rf", $"/var/lib/lepton/{release.Namespace}");
        await release.Kubectl("delete", "namespace", release.Namespace, "--ignore-not-found", "--wait=false");
    }

    internal async Task<ChartRelease> OrSkip()
    {
        _release ??= new ChartRelease(await TestLab.OrSkip(), "lepton");
        await (_installed ??= Install(_release));
        return _release;
    }

    private async Task Install(ChartRelease release)
    {
        var (lab, image) = (release.Lab, await LabImage.Name());
        await release.ProvideVolume();
        foreach (var line in InstallPage.Blocks("sh", "## Three commands").First().Split('\n'))
        {
            Outputs.Add(await release.Explain(await lab.Try(["env", $"IMAGE={image}", "sh", "-c", line])));
        }
    }
}
