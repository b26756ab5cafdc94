using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>The release that the three commands of the manual install. They run on first use, as they stand.</summary>
public sealed class FirstRelease : IAsyncDisposable
{
    private Task<ChartRelease>? _release;

    /// <summary>What each of the commands has printed.</summary>
    internal List<string> Outputs { get; } = [];

    public async ValueTask DisposeAsync()
    {
        if (_release is not { IsCompletedSuccessfully: true }) return;
        var release = await _release;
        await release.DisposeAsync();
        // A lab that is kept can then take the next run.
        await release.Lab.Run("rm", "-r", $"/var/lib/lepton/{release.Namespace}");
        await release.Kubectl("delete", "namespace", release.Namespace, "--wait=false");
    }

    internal async Task<ChartRelease> OrSkip()
    {
        var lab = await TestLab.OrSkip();
        return await (_release ??= Install(lab));
    }

    private async Task<ChartRelease> Install(KubernetesLab lab)
    {
        var (release, image) = (new ChartRelease(lab, "lepton"), await LabImage.Name());
        await release.ProvideVolume();
        foreach (var line in InstallPage.Blocks("sh", "## Three commands").First().Split('\n'))
        {
            Outputs.Add(await release.Explain(await lab.Try(["env", $"IMAGE={image}", "sh", "-c", line])));
        }

        return release;
    }
}
