using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Model;

/// <summary>
/// One entry of <c>outputs</c>: a name or a glob (<c>*</c>, <c>?</c> within a name, <c>**</c> across folders); a folder
/// means everything in it. So does a folder that a glob matches, if the caller wants folders.
/// </summary>
internal sealed class OutputPattern
{
    private const RegexOptions Options =
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking | RegexOptions.Singleline;

    private readonly string _clean;
    private readonly Regex? _glob;

    public OutputPattern(string text, bool withFolders = false)
    {
        Text = text;
        _clean = text.Trim('/');
        if (!_clean.AsSpan().ContainsAny('*', '?')) return;
        _glob = new Regex($"^{Translate(_clean)}{(withFolders ? "(/.*)?" : "")}\\z", Options);
    }

    /// <summary>As it stands in the spec.</summary>
    public string Text { get; }

    /// <summary>A glob for keys below a prefix. One without a leading or inner slash matches at any depth.</summary>
    public static OutputPattern OfKeys(string glob, bool withFolders) =>
        new(glob.TrimEnd('/').Contains('/', StringComparison.Ordinal) ? glob : $"**/{glob}", withFolders);

    /// <summary>Does it name this file itself, and not by a glob or a folder?</summary>
    public bool Names(string name) => name == _clean;

    /// <param name="name">Path below the output folder.</param>
    public bool Matches(string name) => name == _clean || IsIn(name) || (_glob is not null && _glob.IsMatch(name));

    private bool IsIn(string name) =>
        name.Length > _clean.Length && name[_clean.Length] == '/' && name.StartsWith(_clean, StringComparison.Ordinal);

    private static string Translate(string glob)
    {
        var regex = new StringBuilder();
        for (var i = 0; i < glob.Length; i++)
        {
            if (glob[i] == '*' && i + 1 < glob.Length && glob[i + 1] == '*')
            {
                var slash = i + 2 < glob.Length && glob[i + 2] == '/';
                regex.Append(slash ? "(.*/)?" : ".*");
                i += slash ? 2 : 1;
            }
            else
            {
                regex.Append(glob[i] switch { '*' => "[^/]*", '?' => "[^/]", var c => Regex.Escape(c.ToString()) });
            }
        }

        return regex.ToString();
    }
}
