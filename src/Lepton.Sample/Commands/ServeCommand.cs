using System.Net;
using Lepton.Sample.Comparing;
using Lepton.Sample.Data;
using Lepton.Sample.Features;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Lepton.Sample.Commands;

/// <summary>`serve`: estimates over HTTP how long a task will run that follows the last one of a shard.</summary>
internal static class ServeCommand
{
    public static void Run(IReadOnlyList<string> args, TextWriter output)
    {
        var options = Options.Parse(args, "model", "input", "port");
        var (input, port) = (options.ExistingFile("input"), options.Whole("port", 1, IPEndPoint.MaxPort));
        var (members, past) = (BestArchive.Load(options.ExistingFile("model")), PodFile.Read(input));
        var (shard, now) = (PodFile.ShardName(input), past.Count > 0 ? past[^1].Created : 0);

        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(server => server.Listen(IPAddress.Loopback, port));
        builder.Services.AddRouting();
        var app = builder.Build();
        app.MapGet("/health", () => "ok");
        app.MapGet("/predict", (int cpu_milli, int memory_mib, int gpus = 1, int gpu_milli = 1000, string qos = "LS") =>
        {
            var asked = new PodRow("asked", new Shape(cpu_milli, memory_mib, gpus, gpu_milli, qos), "", now, now, now);
            var features = FeatureBuilder.Build([.. past, asked], TimeSplit.Default)[^1];
            var seconds = Math.Exp(members.Average(member => member.Predict([features])[0])) - 1;
            return Results.Json(new { seconds = Math.Round(seconds), shard });
        });
        output.WriteLine($"{members.Count} models, {past.Count} past tasks of {shard}, port {port}");
        app.Run();
    }
}
