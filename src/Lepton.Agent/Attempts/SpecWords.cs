using Lepton.Model;

namespace Lepton.Agent.Attempts;

/// <summary>The texts of a spec in which a task names its files.</summary>
internal static class SpecWords
{
    public static string Of(TaskTemplate template) =>
        string.Join('\n', [.. template.Command.OrEmpty(), template.Script, .. template.Env.Values]);
}
