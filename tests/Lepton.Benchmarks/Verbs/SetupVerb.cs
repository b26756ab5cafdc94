using System.CommandLine;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using Lepton.Benchmarks.LongRuns;
using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Tests.Shared;

namespace Lepton.Benchmarks.Verbs;

/// <summary><c>setup</c>: how often an environment is built, what that holds, and what a ready one costs.</summary>
internal static class SetupVerb
{
    private const int Tasks = 50;

    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private static readonly Option<int> s_runs = new("--runs")
    {
        DefaultValueFactory = _ => 31,
        Description = "starts with and without an environment, in turns; the medians are compared",
    };

    public static Command Create()
    {
        var command = new Command("setup", "50 GPU tasks on one node with a new environment; needs uv") { s_runs };
        command.SetAction(Run);
        return command;
    }

    private static async Task<int> Run(ParseResult parse, CancellationToken cancel)
    {
        var home = Directory.CreateTempSubdirectory("lepton-bench-");
        var port = ReservedPorts.Block(24);
        using var fleet = new KeptProcess("fleet");
        using var http = HttpLepton.NewHttpClient(new Uri($"http://127.0.0.1:{port}"));
        var lepton = new HttpLepton(http);
        try
        {
            fleet.Keep(
                Path.Combine(home.FullName, "up.log"), BuiltPrograms.Cli, "up", "--home", home.FullName,
                "--port", $"{port}", "--silo-port", $"{port + 8}", "--gateway-port", $"{port + 16}",
                "--regions", "us-east", "--cpus", "8", "--emulated", "--gpus", "8xH100");
            var node = (await Until(c => lepton.ListNodesAsync(new(), c), IsReady, cancel)).Items[0];
            if (node.Abilities?.Contains("setup:uv") != true) throw new UsageException("uv is not on the PATH.");
            var files = await Upload(http, cancel);
            await Cold(lepton, files, cancel);
            await Warm(lepton, files, parse.GetValue(s_runs), cancel);
            return 0;
        }
        finally
        {
            await fleet.Stop();
            home.Delete(recursive: true);
        }
    }

    private static bool IsReady(Page<NodeDetail> nodes) => nodes.Items is [{ State: "Ready" }];

    /// <summary>A build is told by its log, so one inside an attempt that holds a GPU counts too.</summary>
    private static async Task Cold(HttpLepton lepton, string files, CancellationToken cancel)
    {
        var job = await Finished(
            lepton, $"kind: TaskArray\narray: {Tasks}\n{files}\nsetup: auto\nrun: [python, -c, import tiny]", cancel);
        var (builds, seconds, held, working) = (0, 0.0, 0.0, 0.0);
        for (var index = 0; index < Tasks; index++)
        {
            foreach (var attempt in (await lepton.GetTaskAsync($"{job}/{index}", cancel)).Attempts)
            {
                var log = await lepton.ReadLogAsync($"{job}/{index}", new LogRead(attempt.Number), cancel);
                var devices = attempt.Usage?.DeviceSeconds ?? 0;
                if (log.Bytes.Span.IndexOf("building the environment"u8) < 0)
                {
                    working += devices;
                    continue;
                }

                (builds, held) = (builds + 1, held + devices);
                seconds += (attempt.EndedAt - attempt.StartedAt)!.Value.TotalSeconds;
            }
        }

        Figure.Print("setup", "builds", builds, "builds", ("tasks", Tasks), ("seconds", Math.Round(seconds, 2)));
        Figure.Print("setup", "gpu_seconds_held_in_setup", held, "s", ("gpu_seconds_of_tasks", Math.Round(working, 2)));
    }

    /// <summary>The task prints the time of its first instruction, so entering the environment counts.</summary>
    private static async Task Warm(HttpLepton lepton, string files, int runs, CancellationToken cancel)
    {
        List<double> with = [], without = [];
        for (var run = -3; run < runs; run++)
        {
            foreach (var (times, setup) in new[] { (with, "setup: auto"), (without, "") })
            {
                var began = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
                var job = await Finished(lepton, $"kind: Task\n{files}\n{setup}\nrun: [date, +%s%3N]", cancel);
                var log = await Until(c => lepton.ReadLogAsync(job, new(), c), page => page.Length > 0, cancel);
                if (run >= 0) times.Add(long.Parse(log.Bytes.Span) - began);
            }
        }

        var (ready, plain) = (with.Order().ElementAt(runs / 2), without.Order().ElementAt(runs / 2));
        Figure.Print(
            "setup", "warm_start_ratio", ready / plain, "ratio",
            ("with_ms", ready), ("without_ms", plain), ("runs", runs));
    }

    private static async Task<string> Finished(HttpLepton lepton, string fields, CancellationToken cancel)
    {
        var spec = $"apiVersion: lepton.dev/v1\nname: setup\nresources: {{gpus: 1, cpus: 0.5}}\n{fields}";
        var id = (await lepton.SubmitAsync(spec, new SubmitOptions(), cancel)).Job;
        var job = await Until(c => lepton.GetJobAsync(id, c), known => known.EndedAt is not null, cancel);
        return job.State == "Succeeded" ? id : throw new InvalidOperationException($"{id} {job.State}: {job.Message}");
    }

    /// <summary>Uploads requirements with one local wheel, and returns the line of a spec that names them.</summary>
    private static async Task<string> Upload(HttpClient http, CancellationToken cancel)
    {
        using var archive = new MemoryStream();
        await using (var tar = new TarWriter(archive, leaveOpen: true))
        {
            foreach (var (name, bytes) in new[]
            {
                ("requirements.txt", "--no-index\n--find-links wheels\ntiny\n"u8.ToArray()),
                ("wheels/tiny-1.0-py3-none-any.whl", Wheel()),
            })
            {
                var entry = new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(bytes) };
                await tar.WriteEntryAsync(entry, cancel);
            }
        }

        var sha256 = Convert.ToHexStringLower(SHA256.HashData(archive.ToArray()));
        using var content = new ByteArrayContent(archive.ToArray());
        content.Headers.ContentType = new("application/octet-stream");
        using var answer = await http.PutAsync(new Uri($"data/artifacts/{sha256}", UriKind.Relative), content, cancel);
        answer.EnsureSuccessStatusCode();
        return $"files: artifact:{sha256}";
    }

    private static byte[] Wheel()
    {
        using var bytes = new MemoryStream();
        using (var wheel = new ZipArchive(bytes, ZipArchiveMode.Create))
        {
            foreach (var (name, text) in new[]
            {
                ("tiny.py", ""),
                ("tiny-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: tiny\nVersion: 1.0\n"),
                ("tiny-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"),
                ("tiny-1.0.dist-info/RECORD", ""),
            })
            {
                using var entry = new StreamWriter(wheel.CreateEntry(name).Open());
                entry.Write(text);
            }
        }

        return bytes.ToArray();
    }

    private static async Task<T> Until<T>(
        Func<CancellationToken, Task<T>> ask, Func<T, bool> holds, CancellationToken cancel)
    {
        for (var began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < s_patience;)
        {
            try
            {
                if (await ask(cancel) is var answer && holds(answer)) return answer;
            }
            catch (LeptonException e) when (ProblemCodes.IsTransient(e.Code))
            {
                // The region has not begun to listen.
            }

            await Task.Delay(100, cancel);
        }

        throw new TimeoutException($"The fleet has not come that far after {s_patience}.");
    }
}
