using System.Globalization;

namespace Lepton.Benchmarks.Serving;

/// <summary>One run of wrk, which posts 1 KiB with a key.</summary>
internal sealed record Wrk(long Requests, long Failed, double MedianMs)
{
    private const string Script = """
        wrk.method = "POST"
        wrk.body = string.rep("a", 1024)
        done = function(summary, latency)
          local e = summary.errors
          print(summary.requests, e.connect + e.read + e.write + e.status + e.timeout, latency:percentile(50))
        end
        """;

    public static async Task<Wrk> Run(BenchService service, Uri address, int callers, TimeSpan length)
    {
        var script = service.Fleet.PathOf("post.lua");
        await File.WriteAllTextAsync(script, Script);
        using var wrk = Tools.Start([
            "wrk", "-t1", $"-c{callers}", $"-d{(int)length.TotalSeconds}", "--timeout", "60s", "-s", script,
            "-H", $"Authorization: Bearer {service.Key}", address.ToString()]);
        var last = (await wrk.StandardOutput.ReadToEndAsync()).Trim().Split('\n')[^1];
        var numbers = last.Split('\t').Select(text => long.Parse(text, CultureInfo.InvariantCulture)).ToList();
        return new Wrk(numbers[0], numbers[1], numbers[2] / 1000.0);
    }
}
