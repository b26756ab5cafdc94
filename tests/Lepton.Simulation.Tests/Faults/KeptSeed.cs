using System.Globalization;

namespace Lepton.Simulation.Tests.Faults;

/// <summary>A seed in <c>tests/seeds</c> that once found a fault.</summary>
/// <param name="Scenarios">The tests that hold the fault fixed, from the lines below the seed.</param>
internal sealed record KeptSeed(int Seed, List<string> Scenarios)
{
    /// <summary>Reads the copy of the file that lies beside the tests.</summary>
    public static List<KeptSeed> In(string file)
    {
        var kept = new List<KeptSeed>();
        foreach (var line in File.ReadLines(Path.Combine(AppContext.BaseDirectory, "seeds", file)))
        {
            if (line is [] or ['#', ..]) continue;
            if (line[0] == ' ') kept[^1].Scenarios.Add(line.Trim());
            else kept.Add(new(int.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture), []));
        }

        return kept;
    }
}
