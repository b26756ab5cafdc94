using Lepton.Tests.Shared;

namespace Lepton.Kubernetes.Tests.Chart;

/// <summary>The manual's page about the chart.</summary>
internal static class InstallPage
{
    public static string Text { get; } =
        File.ReadAllText(RepositoryRoot.PathOf("infra/docs/operate/kubernetes-install.md")).ReplaceLineEndings("\n");

    /// <summary>The blocks of a language, from a heading to the end of the page.</summary>
    public static IEnumerable<string> Blocks(string language, string heading = "# ") =>
        BlocksOf(Text[Text.IndexOf(heading, StringComparison.Ordinal)..], language);

    public static IEnumerable<string> BlocksOf(string text, string language) =>
        text.ReplaceLineEndings("\n").Split($"```{language}\n").Skip(1)
            .Select(rest => rest[..rest.IndexOf("\n```", StringComparison.Ordinal)]);
}
