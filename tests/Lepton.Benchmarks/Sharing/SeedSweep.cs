using Lepton.Simulation.Sharing;

namespace Lepton.Benchmarks.Sharing;

/// <summary>Runs the sharing worlds of some seeds, to check them, to record their decisions, or to dump them.</summary>
internal sealed class SeedSweep(string seeds, string worlds)
{
    private readonly int[] _seeds = [.. seeds.Split(',').SelectMany(Range)];

    private IEnumerable<(int Seed, string Name, SharingWorld World)> All =>
        from seed in _seeds from name in worlds.Split(',') select (seed, name, Draw(name, seed));

    public int Check(FileInfo? record)
    {
        using var hashes = record?.CreateText();
        var failed = new HashSet<int>();
        foreach (var (seed, name, world) in All)
        {
            var (violations, decisions) = SharingSimulation.Check(world, seed);
            hashes?.WriteLine($"{seed} {name} {decisions:x16}");
            hashes?.Flush();
            if (violations is not [var (_, _, at, rule, message, trace), ..]) continue;
            failed.Add(seed);
            Console.Error.WriteLine($"{seed} {name}, second {(int)at.TotalSeconds}, {rule}: {message}");
            foreach (var line in trace) Console.Error.WriteLine($"  {line}");
        }

        Figure.Print("sharing", "seeds_failed", failed.Count, "seeds", ("seeds", _seeds.Length), ("worlds", worlds));
        return failed.Count == 0 ? 0 : 1;
    }

    public int Dump(int[] seconds)
    {
        foreach (var (seed, name, world) in All)
        {
            var history = SharingHistory.Of(SharingSimulation.Play(world, SharingWorld.End).Jobs);
            foreach (var second in seconds)
            {
                Console.WriteLine($"{seed} {name}, second {second}");
                var replay = SharingSimulation.Play(world, SharingWorld.Start.AddSeconds(second));
                foreach (var line in SharingDump.Of(world, history, replay)) Console.WriteLine($"  {line}");
            }
        }

        return 0;
    }

    private static SharingWorld Draw(string name, int seed) => name switch
    {
        "region" => SharingWorld.Draw(seed),
        "fleet" => SharingWorld.Draw(seed).AsFleet(seed),
        "mixed" => new MixedWorld(seed).Draw(),
        _ => throw new UsageException($"--worlds has '{name}'; choose from region, fleet and mixed."),
    };

    public static IEnumerable<int> Range(string text) => text.Split("..") is { Length: <= 2 } ends
        && int.TryParse(ends[0], out var first) && int.TryParse(ends[^1], out var last) && first >= 0 && first <= last
        ? Enumerable.Range(first, last - first + 1)
        : throw new UsageException($"--seeds has '{text}'; write a seed, or a range such as 1..1000.");
}
