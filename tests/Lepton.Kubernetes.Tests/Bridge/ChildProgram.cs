using System.Collections.Concurrent;
using System.Diagnostics;
using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Bridge;

/// <summary>A silo, bridge or agent as a process beside the lab. Disposing of it is SIGKILL.</summary>
internal sealed class ChildProgram : IAsyncDisposable
{
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Process _process;

    public ChildProgram(string assembly, string? kubeconfig, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, assembly), .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["KUBECONFIG"] = kubeconfig },
        };
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.ErrorDataReceived += (_, line) => _lines.Enqueue(line.Data ?? "");
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Log => string.Join('\n', _lines);

    public Task Says(string words) => KubernetesLab.Until($"it says '{words}'", async () =>
    {
        if (_process.HasExited) await Exit();
        return Log.Contains(words) || (_process.HasExited ? throw new InvalidOperationException(Log) : false);
    });

    public async Task<int> Exit()
    {
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill();
        await Exit();
        TestContext.Current.TestOutputHelper?.WriteLine(Log);
    }
}
