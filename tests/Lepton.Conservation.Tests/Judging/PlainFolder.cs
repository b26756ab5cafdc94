using System.Globalization;
using Lepton.Conservation.Tests.Drawing;

namespace Lepton.Conservation.Tests.Judging;

/// <summary>One start of a task's program.</summary>
/// <param name="Files">The folder with what it has written.</param>
/// <param name="HasWritten">False: it was killed while it wrote.</param>
internal sealed record Run(int Number, string Task, int Attempt, string Node, string Files, bool HasWritten)
{
    public bool MetFullDisk => Path.GetFileName(Files) == $"part.{Number}";
}

/// <param name="Area">work, out or checkpoint.</param>
/// <param name="Name">Its path there, which may lead through links.</param>
internal sealed record PlainFile(string Area, string Name, string Path, Run Writer);

/// <summary>The oracle: what the runs of one task would have left on a shared disk.</summary>
/// <remarks>The program, <c>task.sh</c>, notes its runs in this folder. Lepton has no part in it.</remarks>
internal sealed class PlainFolder(string folder, Step step, int index)
{
    public const string Work = "work", Out = "out", Checkpoint = "checkpoint";

    public string Folder => folder;

    public Step Step => step;

    public int Index => index;

    public bool HasWritten => Directory.EnumerateFiles(folder, "wrote.*").Any();

    /// <summary>The names of all files below a folder. A link counts as what it leads to.</summary>
    public static IEnumerable<string> Names(string top, string below = "")
    {
        if (!Directory.Exists(Path.Combine(top, below))) yield break;
        foreach (var path in Directory.GetFileSystemEntries(Path.Combine(top, below)).Order(StringComparer.Ordinal))
        {
            var name = Path.GetRelativePath(top, path);
            foreach (var inner in Names(top, name)) yield return inner;
            if (Read(path) is not null) yield return name;
        }
    }

    /// <summary>Null: no file is there.</summary>
    public static byte[]? Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllBytes(path) : null;
        }
        catch (IOException)
        {
            return null;        // a link that leads nowhere
        }
    }

    public List<Run> Runs()
    {
        var runs = new List<Run>();
        for (var n = 1; File.Exists($"{folder}/began.{n}"); n++)
        {
            if (File.ReadAllText($"{folder}/began.{n}").Split() is not [var task, var attempt, var node, var files, _])
            {
                continue;
            }

            var written = Directory.Exists($"{folder}/part.{n}") ? $"{folder}/part.{n}" : $"{folder}/{files}";
            var number = int.Parse(attempt, CultureInfo.InvariantCulture);
            runs.Add(new(n, task, number, node, written, File.Exists($"{folder}/wrote.{n}")));
        }

        return runs;
    }

    /// <summary>A later run replaces the files of the same name, and leaves the others.</summary>
    public List<PlainFile> Files()
    {
        var files = new Dictionary<(string, string), PlainFile>();
        foreach (var run in Runs())
        {
            foreach (var area in (string[])[Work, Out, Checkpoint])
            {
                foreach (var name in Names($"{run.Files}/{area}"))
                {
                    if (area == Work && name.Split('/')[0] == Step.CheckpointFolder) continue;

                    // Nobody knows how far a killed run came, so any content is right for its names.
                    if (run.HasWritten) files[(area, name)] = new(area, name, $"{run.Files}/{area}/{name}", run);
                    else files.Remove((area, name));
                }
            }
        }

        return [.. files.Values];
    }

    /// <summary>The folder with what a run got from the step before; null if it has not read that.</summary>
    public string? GivenTo(Run run) =>
        File.Exists($"{folder}/read.{run.Number}") ? $"{folder}/given.{run.Number}" : null;
}
