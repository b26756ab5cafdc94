using Lepton.Client;
using Lepton.Client.Wire;
using Lepton.Contracts;
using Lepton.Model;

namespace Lepton.Cli.Downloads;

/// <summary>The symbolic links and empty folders of a download. They come last, so no file goes through one.</summary>
internal sealed class DownloadedLinks
{
    private readonly List<(ChosenOutput Output, string Place, string? Target)> _later = [];
    private readonly Dictionary<ChosenOutput, string> _names = [];
    private readonly string _folder;

    /// <param name="placeOf">The path of an output below the folder.</param>
    public DownloadedLinks(string folder, IEnumerable<ChosenOutput> outputs, Func<ChosenOutput, string> placeOf)
    {
        _folder = folder;
        foreach (var task in outputs.GroupBy(output => output.Task))
        {
            var files = task.Select(output => (Output: output, File: RefOf(output, placeOf(output)))).ToList();
            var links = OutputLinks.Of(files.ConvertAll(one => one.File));
            foreach (var (output, file) in files)
            {
                var (place, name) = (placeOf(output), file.Via is { } via && links.ContainsKey(via) ? via : file.Name);
                var target = links.GetValueOrDefault(name);
                if (target is null && !file.IsFolder) continue;
                _later.Add((output, place[..^(file.Name.Length - name.Length)], target));
                _names[output] = place;
            }
        }
    }

    /// <summary>Whether <see cref="Make"/> brings this output, so that it needs no transfer.</summary>
    public bool Has(ChosenOutput output) => _names.ContainsKey(output);

    /// <param name="replace">Replace files and links that stand in the way.</param>
    /// <param name="made">Hears of each output that is there, with its path.</param>
    public List<LeptonException> Make(bool replace, Action<ChosenOutput, string> made)
    {
        var failed = new List<LeptonException>();
        foreach (var same in _later.OrderBy(one => one.Target is not null).GroupBy(one => (one.Place, one.Target)))
        {
            if (TryMake(same.Key.Place, same.Key.Target, replace) is { } why)
            {
                var says = $"'{same.Key.Place}' of {same.First().Output.Task} is left out: {why}.";
                failed.Add(LeptonException.Of(ProblemCodes.Conflict, says, "Choose another folder with -o."));
                continue;
            }

            foreach (var (output, _, _) in same) made(output, Path.Combine(_folder, _names[output]));
        }

        return failed;
    }

    /// <summary>Returns why it cannot be made, or null.</summary>
    private string? TryMake(string place, string? target, bool replace)
    {
        var path = Path.Combine(_folder, place);
        if (TargetPath.WhyNot(_folder, place) is { } why) return why;
        try
        {
            var known = new FileInfo(path).LinkTarget;
            if (known == target && (target is not null || Directory.Exists(path))) return null;
            if (known is not null || File.Exists(path))
            {
                if (!replace) return $"'{path}' exists, and only --force replaces it";
                File.Delete(path);
            }

            Directory.CreateDirectory(target is null ? path : Path.GetDirectoryName(path)!);
            if (target is not null) File.CreateSymbolicLink(path, target);
            return null;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return refused.Message.TrimEnd('.');
        }
    }

    /// <summary>Copies stay copies where an earlier download has left them, or where names were changed.</summary>
    private ArtifactRef RefOf(ChosenOutput output, string place)
    {
        var file = output.File;
        var via = OperatingSystem.IsWindows() || !place.EndsWith(file.Name, StringComparison.Ordinal) ? null : file.Via;
        var path = via is null ? null : Path.Combine(_folder, place[..^file.Name.Length] + via);
        return new(file.Name, new(file.Region), file.Sha256, file.SizeBytes)
        {
            Link = file.Link,
            IsFolder = file.Folder == true,
            Via = Path.Exists(path) && new FileInfo(path).LinkTarget is null ? null : via,
            ViaTarget = file.ViaTarget,
        };
    }
}
