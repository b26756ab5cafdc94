using Lepton.Agent.Attempts;
using Lepton.Contracts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Lifecycle;

/// <summary>Fills in <c>checkpoint.resumeArgs</c> from the files of a checkpoint.</summary>
/// <param name="source">The folder with these files. Links may lead only into <paramref name="roots"/>.</param>
/// <param name="path">The checkpoint folder, as the program sees it.</param>
internal sealed class ResumeArguments(TaskTemplate task, string source, string[]? roots, string path)
{
    private const string Newest = "newest:", Exists = "exists:";

    /// <summary>A restore keeps the times of files, but not those of folders.</summary>
    private readonly List<(string Name, long WrittenAt)> _files =
    [
        .. from saved in (ConfinedFolder[])[new(source, roots)]
           from entry in saved.Entries()
           where entry.Kind != FileKind.Folder
           let state = saved.StateOf(entry.Name)
           where state is { SizeBytes: > 0 }
           select (entry.Name, state.Value.Kind == FileKind.File ? state.Value.WrittenAt : 0),
    ];

    /// <summary>Returns the arguments, which are none without a save, and a remark for the log.</summary>
    /// <param name="valueOf">Gives the values of the other placeholders.</param>
    public (List<string> Words, string Remark) Fill(Func<string, string?> valueOf)
    {
        const string NotAdded = "checkpoint.resumeArgs are not added, because";
        var (words, hasPattern, missing) = (new List<string>(), false, (string?)null);
        foreach (var word in task.ResumeArgs ?? [])
        {
            var filled = Placeholders.Expand(word, name =>
            {
                var isCondition = name.StartsWith(Exists, StringComparison.Ordinal);
                if (!isCondition && !name.StartsWith(Newest, StringComparison.Ordinal)) return valueOf(name);
                var pattern = name.Split(':', 2)[1];
                (hasPattern, var match) = (true, NewestMatch(pattern));
                if (match is null) missing = pattern;
                return isCondition ? "" : Path.Join(path, match);
            });
            if (filled.Length > 0 || !word.Contains(Exists, StringComparison.Ordinal)) words.Add(filled);
        }

        var held = OutputFiles.Listing(_files.ConvertAll(file => file.Name));
        if (missing is not null) return ([], $"{NotAdded} nothing matches '{missing}'. The checkpoint holds {held}");
        return hasPattern || _files.Exists(file => !SideFiles.Names.IsMatch(file.Name))
            ? (words, $"checkpoint.resumeArgs are added: {string.Join(' ', words).ReplaceLineEndings(" ")}")
            : ([], $"{NotAdded} there is no save yet. The checkpoint holds {held}");
    }

    /// <summary>A pattern matches at any depth. A folder is as new as its newest file.</summary>
    private string? NewestMatch(string text)
    {
        // People also write the checkpoint folder before the pattern.
        var top = (task.CheckpointFolder ?? "").Trim('/');
        var glob = text.Trim('/') is ['.', '/', .. var rest] ? rest : text.Trim('/');
        var above = glob.Contains('/') && top is not ("" or ".") && !glob.StartsWith('*') ? top + "/" : "";
        var pattern = new OutputPattern($"**/{glob}");
        return (from file in _files
                let steps = file.Name.Split('/')
                let match = Enumerable.Range(1, steps.Length - (text.EndsWith('/') ? 1 : 0))
                    .Select(count => string.Join('/', steps[..count]))
                    .FirstOrDefault(name => pattern.Matches(above + name))
                where match is not null
                select (file.WrittenAt, Name: match))
            .OrderBy(one => (one.WrittenAt, one.Name.Length)).ThenBy(one => one.Name, StringComparer.Ordinal)
            .LastOrDefault().Name;
    }
}
