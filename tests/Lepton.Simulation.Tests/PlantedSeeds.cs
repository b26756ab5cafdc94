using System.Globalization;

namespace Lepton.Simulation.Tests;

/// <summary>Searches for a seed that shows a planted bug, beginning with the one in <c>seeds/planted.txt</c>.</summary>
internal static class PlantedSeeds
{
    /// <summary>Returns the seed, and fails if none from 1 to <paramref name="count"/> shows the bug.</summary>
    public static int Find(string bug, int count, Func<int, bool> shows, Func<string>? instead = null)
    {
        var last = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "seeds", "planted.txt"))
            .Select(line => line.Split(' '))
            .Where(words => words[0] == bug)
            .Select(words => int.Parse(words[1], CultureInfo.InvariantCulture))
            .FirstOrDefault();
        var found = Enumerable.Range(1, count).OrderBy(seed => seed != last).FirstOrDefault(shows);
        Assert.True(found > 0, $"None of {count} seeds shows {bug}. {instead?.Invoke()}");
        TestContext.Current.TestOutputHelper?.WriteLine($"planted: {bug} {found}");
        return found;
    }
}
