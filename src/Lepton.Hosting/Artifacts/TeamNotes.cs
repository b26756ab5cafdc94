using System.Collections.Immutable;
using Lepton.Model;

namespace Lepton.Hosting;

/// <summary>
/// Notes beside artifacts of which teams have them: a folder <c>cdef....teams</c> with an empty file for each. Without
/// the folder every team has the artifact: it came where nobody signs in, or before there were such notes.
/// </summary>
/// <remarks>A file for each team, so that silos which share the folder never write over one another.</remarks>
internal static class TeamNotes
{
    private const string Ending = ".teams";

    public static bool Allow(string artifact, TenantId team) =>
        File.Exists(NoteOf(artifact, team)) || !Directory.Exists(artifact + Ending);

    /// <summary>Default: every team has it.</summary>
    public static ImmutableArray<TenantId> Read(string artifact)
    {
        if (!Directory.Exists(artifact + Ending)) return default;
        var notes = Directory.EnumerateFiles(artifact + Ending).Order(StringComparer.Ordinal);
        return [.. notes.Select(note => new TenantId(Path.GetFileName(note)))];
    }

    /// <summary>Content that comes for the first time; before it is there.</summary>
    /// <param name="artifact">Where it will lie.</param>
    /// <param name="teams">Default: nobody said whose it is.</param>
    public static void Write(string artifact, ImmutableArray<TenantId> teams)
    {
        if (teams.IsDefault) return;
        DurableFile.MakeFolder(artifact + Ending);
        Add(artifact, teams);
    }

    /// <summary>Content that is here comes again from somebody else. What every team has stays so.</summary>
    public static void Add(string artifact, ImmutableArray<TenantId> teams)
    {
        if (teams.IsDefaultOrEmpty || !Directory.Exists(artifact + Ending)) return;
        foreach (var note in teams.Select(team => NoteOf(artifact, team)))
        {
            if (!File.Exists(note)) DurableFile.MakeEmpty(note);
        }
    }

    /// <summary>The same notes beside a copy, for a backup: whoever copies makes them durable.</summary>
    public static void Copy(string artifact, string copy)
    {
        if (Read(artifact) is not { IsDefault: false } teams)
        {
            Remove(copy);
            return;
        }

        Directory.CreateDirectory(copy + Ending);
        foreach (var team in teams) File.WriteAllBytes(NoteOf(copy, team), []);
    }

    public static void Remove(string artifact)
    {
        if (Directory.Exists(artifact + Ending)) Directory.Delete(artifact + Ending, recursive: true);
    }

    /// <summary>As in a header.</summary>
    public static string Header(ImmutableArray<TenantId> teams) => string.Join(',', teams);

    /// <summary>What a header says; default where there is none.</summary>
    /// <exception cref="InvalidDataException">A name that is not one of a team: it becomes that of a file.</exception>
    public static ImmutableArray<TenantId> Of(string? header)
    {
        if (header is null) return default;
        var names = header.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return [.. names.Select(Named)];
    }

    /// <exception cref="InvalidDataException">Not the name of a team.</exception>
    public static TenantId Named(string name) => RegionConfigurationValidator.IsName(name)
        ? new TenantId(name)
        : throw new InvalidDataException(
            $"\"{name}\" is not a valid team name. "
            + "Use lower-case letters, digits and '-', at most 40, a letter first.");

    private static string NoteOf(string artifact, TenantId team) => Path.Combine(artifact + Ending, team.Value);
}
