using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Lepton.Model;

namespace Lepton.Benchmarks.Sweeps;

/// <summary>What Optuna's SuccessiveHalvingPruner made of the same sweeps.</summary>
/// <param name="Epochs">Of each sweep, how many epochs each run got.</param>
internal sealed record OptunaReplay(string Version, int[][] Epochs)
{
    public static OptunaReplay Run(string python, double[][][] sweeps, EarlyStopping rule)
    {
        var script = Path.Combine(AppContext.BaseDirectory, "Sweeps", "optuna_halving.py");
        var start = new ProcessStartInfo(python, [script])
        {
            RedirectStandardInput = true, RedirectStandardOutput = true,
        };
        var json = JsonSerializerOptions.Web;
        try
        {
            using var process = Process.Start(start)!;
            using (var input = process.StandardInput.BaseStream)
            {
                JsonSerializer.Serialize(input, new { rule.MinSteps, rule.Reduction, sweeps }, json);
            }

            return JsonSerializer.Deserialize<OptunaReplay>(process.StandardOutput.BaseStream, json)!;
        }
        catch (Exception failure) when (failure is Win32Exception or IOException or JsonException)
        {
            throw new UsageException($"--optuna needs a Python that has Optuna. {python} failed: {failure.Message}");
        }
    }
}
