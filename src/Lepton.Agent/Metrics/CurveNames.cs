namespace Lepton.Agent.Metrics;

/// <summary>Names the curves of TensorBoard files. One tag in two folders is two curves, named by them.</summary>
/// <param name="renamed">Is told the old and the new name when a curve needs its folder after all.</param>
internal sealed class CurveNames(Action<string, string> renamed)
{
    /// <summary>These folder names are always part of a curve's name.</summary>
    private static readonly string[] s_splits = ["train", "val", "valid", "validation", "eval", "test"];

    private readonly Dictionary<(string Run, string Tag), string> _names = [];

    /// <summary>The folder that has used a name first.</summary>
    private readonly Dictionary<string, string> _owners = new(StringComparer.Ordinal);

    /// <param name="run">The folder of the event file.</param>
    public string Of(string run, string tag)
    {
        if (_names.TryGetValue((run, tag), out var name)) return name;
        var folder = Path.GetFileName(run);
        var plain = name = s_splits.Contains(folder, StringComparer.OrdinalIgnoreCase) ? $"{folder}/{tag}" : tag;
        if (!_owners.TryAdd(plain, run))
        {
            // A folder that holds the other keeps the plain name, as the writer that has made the other.
            var first = _owners[plain];
            var isFirstPlain = _names.GetValueOrDefault((first, tag)) == plain;
            if (isFirstPlain && !Holds(first, run)) renamed(plain, _names[(first, tag)] = Longer(first, tag, run));
            if (isFirstPlain && Holds(run, first)) _owners[plain] = run;
            else name = Longer(run, tag, first);
        }

        return _names[(run, tag)] = name;
    }

    /// <summary>Frees the names of a folder that the task has removed.</summary>
    public void Forget(string run)
    {
        foreach (var key in _names.Keys.Where(key => key.Run == run).ToList()) _names.Remove(key);
        foreach (var (name, _) in _owners.Where(owner => owner.Value == run).ToList()) _owners.Remove(name);
    }

    private static bool Holds(string outer, string inner) =>
        outer.Length == 0 || inner.StartsWith(outer + "/", StringComparison.Ordinal);

    private string Longer(string run, string tag, string other)
    {
        var folder = Path.GetFileName(run);
        var isTaken = folder == Path.GetFileName(other) || _names.ContainsValue($"{folder}/{tag}");
        return $"{(run.Length == 0 ? "." : isTaken ? run : folder)}/{tag}";
    }
}
