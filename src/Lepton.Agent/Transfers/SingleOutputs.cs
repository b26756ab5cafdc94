using System.Text.RegularExpressions;
using Lepton.Agent.Attempts;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Lets a spec leave out the folder <c>0</c> below the outputs of a single task.</summary>
/// <remarks>Only names that the spec uses so get a link. A program that lists the folder sees no new entry.</remarks>
internal static class SingleOutputs
{
    public static void Link(RunSpec run, AttemptFolder folder)
    {
        foreach (var group in run.Upstream.OrEmpty().GroupBy(output => output.Group))
        {
            if (group.ToList() is not [{ IndexInGroup: 0, Artifacts.IsEmpty: false }]) continue;
            var (top, text) = (folder.Confine(Staging.GroupFolder(group.Key, folder)), SpecWords.Of(run.Template));
            foreach (var entry in top.Entries("0", depth: 0))
            {
                var name = Path.GetFileName(entry.Name);
                if (name != "0" && IsUsedWithoutIndex(name, text)) top.MakeLink(name, entry.Name);
            }
        }
    }

    private static bool IsUsedWithoutIndex(string name, string text) => text.Contains(name, StringComparison.Ordinal)
        && !text.Contains($"*/{name}", StringComparison.Ordinal)
        && !text.Contains($"0/{name}", StringComparison.Ordinal)
        && Regex.IsMatch(text, $@"(^|[^\w.-]){Regex.Escape(name)}($|[^\w.-])", RegexOptions.NonBacktracking);
}
