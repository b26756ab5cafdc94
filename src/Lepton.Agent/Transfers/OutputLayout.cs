using Lepton.Agent.Attempts;
using Lepton.Linux;
using Lepton.Model;

namespace Lepton.Agent.Transfers;

/// <summary>Adds empty folders and symbolic links to the outputs that a task reads.</summary>
internal static class OutputLayout
{
    /// <summary>The call comes after the files are in place. Nothing is written through a link.</summary>
    public static void Complete(
        AttemptFolder folder, string top, IEnumerable<ArtifactRef> outputs, Dictionary<string, string> links)
    {
        var files = folder.Confine(top);
        foreach (var empty in outputs.Where(output => output.IsFolder))
        {
            files.MakeWay(empty.Name);
            files.MakeFolder(empty.Name);
        }

        foreach (var (name, target) in links)
        {
            folder.Confine(Staging.Inside(top, RawName.Canonical(name))).Delete();
            files.MakeLink(name, target);
        }
    }
}
