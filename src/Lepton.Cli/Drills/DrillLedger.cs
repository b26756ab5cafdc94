using System.Globalization;

namespace Lepton.Cli.Drills;

/// <summary>One process of a task, by its own account.</summary>
/// <param name="IsHeld">It runs until the drill releases it.</param>
/// <param name="IsRestored">It has found the checkpoint of an earlier attempt.</param>
internal sealed record DrillStart(int Task, int Attempt, string Region, bool IsHeld, bool IsRestored)
{
    /// <summary>What this process, and no other, writes as its output.</summary>
    public string Output => string.Create(CultureInfo.InvariantCulture, $"{Task} {Attempt} {Region}\n");
}

/// <summary>A file outside all regions, to which each task adds a line as it starts. It depends on no store.</summary>
internal sealed class DrillLedger(string path)
{
    /// <summary>The starts so far, oldest first. A line that is still being written is left out.</summary>
    public IReadOnlyList<DrillStart> Read() => !File.Exists(path) ? [] :
    [
        .. from line in File.ReadAllText(path).Split('\n').SkipLast(1)
           let words = line.Split(' ')
           let how = words[3]
           select new DrillStart(Number(words[0]), Number(words[1]), words[2], how == "held", how == "restored"),
    ];

    private static int Number(string word) => int.Parse(word, CultureInfo.InvariantCulture);
}
