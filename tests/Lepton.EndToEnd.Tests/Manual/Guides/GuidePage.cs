using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.EndToEnd.Tests.Manual.Guides;

/// <summary>A command of a page, and the output that the page shows for it from this position on.</summary>
internal sealed record GuideStep(string Command, string Shown, int Position);

/// <summary>
/// The example of a guide. A block whose first line is a comment with a file's name is that file. In a block of the
/// language <c>console</c>, each line that begins with <c>$</c> is a command, and the lines below it are its output.
/// </summary>
internal sealed partial class GuidePage(string text)
{
    public string Text { get; } = text.ReplaceLineEndings("\n");

    public IEnumerable<(string Name, string Content)> Files =>
        NamedBlock().Matches(Text).Select(block => (block.Groups["name"].Value, block.Groups["content"].Value));

    public IReadOnlyList<GuideStep> Steps =>
    [
        .. from session in Session().Matches(Text)
           from step in Step().Matches(session.Value)
           let shown = step.Groups["shown"]
           select new GuideStep(step.Groups["command"].Value, shown.Value, session.Index + shown.Index),
    ];

    /// <summary>The text in which these steps show another output.</summary>
    public string With(IEnumerable<(GuideStep Step, string Output)> outputs)
    {
        var page = new StringBuilder(Text);
        foreach (var (step, output) in outputs.OrderByDescending(each => each.Step.Position))
        {
            page.Remove(step.Position, step.Shown.Length).Insert(step.Position, output);
        }

        return page.ToString();
    }

    [GeneratedRegex(@"^```[a-z]+\n(?<content># (?<name>[\w-]+\.\w+)\n(?s:.*?))^```$", RegexOptions.Multiline)]
    private static partial Regex NamedBlock();

    [GeneratedRegex(@"^```console\n(?s:.*?)^```$", RegexOptions.Multiline)]
    private static partial Regex Session();

    [GeneratedRegex(@"^\$ (?<command>(?:.*\\\n)*.*)\n(?<shown>(?:(?!\$ |```).*\n)*)", RegexOptions.Multiline)]
    private static partial Regex Step();
}
