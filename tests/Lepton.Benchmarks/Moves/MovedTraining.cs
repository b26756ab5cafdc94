using System.Diagnostics;
using System.Text.Json;
using Lepton.Client;
using Lepton.Client.Wire;

namespace Lepton.Benchmarks.Moves;

/// <summary>A program that saves random bytes when it is stopped, so that nothing can be copied ahead.</summary>
internal sealed class MovedTraining(TwoRegions fleet, CancellationToken cancel)
{
    private const string Script = """
        sum() { cat "$1"/* | cksum >"$SHARED/sum-$LEPTON_REGION"; }
        if [ -d out/set ]; then touch "$SHARED/runs-$LEPTON_REGION"; sum out/set; rm -r out/set; exit 0; fi
        sum "$SHARED/set"
        trap 'touch "$SHARED"/set/*; mv "$SHARED/set" out; rm "$SHARED/runs-$LEPTON_REGION"; exit 143' TERM
        touch "$SHARED/runs-$LEPTON_REGION"
        while :; do sleep 1 & wait; done
        """;

    private readonly string _shared = fleet.Folder.PathOf($"{Guid.NewGuid():N}");

    /// <summary>The files lie here until the program saves.</summary>
    public string Files => Path.Combine(_shared, "set");

    /// <summary>How long a GPU of either region was granted while no program ran there.</summary>
    public double IdleSeconds { get; private set; }

    /// <summary>From the request to the start of the program in the target region.</summary>
    public double MoveSeconds { get; private set; }

    public DateTime ResumedAt => File.GetLastWriteTimeUtc(Note("runs", TwoRegions.Target));

    /// <summary>The nodes that were seen lost, and the attempts beyond the two that a move needs.</summary>
    public int LeasesLost { get; private set; }

    public void Write(long bytes, int files)
    {
        var block = new byte[1 << 20];
        Directory.CreateDirectory(Files);
        for (var i = 0; i < files; i++)
        {
            using var file = File.Create(Path.Combine(Files, $"shard-{i:D5}.bin"));
            for (var left = bytes / files; left > 0; left -= block.Length)
            {
                Random.Shared.NextBytes(block);
                file.Write(block, 0, (int)Math.Min(left, block.Length));
            }
        }
    }

    /// <param name="meanwhile">Runs four times a second during the move.</param>
    public async Task Move(Func<Task>? meanwhile = null)
    {
        var (lepton, lost) = (fleet.In(TwoRegions.Source), new HashSet<string>());
        var task = await Start(lepton);
        var (askedAt, sinceLook) = (DateTime.UtcNow, Stopwatch.StartNew());
        await lepton.MoveTaskAsync(task, new MoveOptions(TwoRegions.Target, Restart: true), cancel);
        await fleet.Until("the move", async () =>
        {
            await (meanwhile?.Invoke() ?? Task.CompletedTask);
            var seconds = sinceLook.Elapsed.TotalSeconds;
            sinceLook.Restart();
            foreach (var region in TwoRegions.Names)
            {
                var node = await fleet.NodeOf(region);
                if (node?.State == "Lost") lost.Add(region);
                if (node?.Devices is [{ Granted: > 0 }] && !File.Exists(Note("runs", region))) IdleSeconds += seconds;
            }

            return File.Exists(Note("runs", TwoRegions.Target));
        });
        MoveSeconds = (ResumedAt - askedAt).TotalSeconds;
        await fleet.Until("its end", async () => (await lepton.GetTaskAsync(task, cancel)).EndedAt is not null);
        LeasesLost = lost.Count + (await lepton.GetTaskAsync(task, cancel)).Attempts.Length - 2;
        if (TwoRegions.Names.Select(region => File.ReadAllText(Note("sum", region))).Distinct().Count() == 1) return;
        throw new InvalidOperationException("The program has resumed from other bytes than it has saved.");
    }

    private string Note(string kind, string region) => Path.Combine(_shared, $"{kind}-{region}");

    private async Task<string> Start(HttpLepton lepton)
    {
        var spec = JsonSerializer.Serialize(new
        {
            apiVersion = "lepton.dev/v1",
            kind = "Task",
            name = "moved",
            resources = new { gpus = 1 },
            checkpoint = new { every = "10m", folder = "out" },
            run = new { script = Script, env = new { SHARED = _shared } },
        });
        var task = $"{(await lepton.SubmitAsync(spec, new SubmitOptions(), cancel)).Job}/0";
        await fleet.Until("its start", async () => File.Exists(Note("runs", TwoRegions.Source))
            && (await lepton.GetTaskAsync(task, cancel)).State == "Running");
        return task;
    }
}
