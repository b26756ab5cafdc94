using System.Text.Json;

namespace Lepton.House.Tests.Manual;

/// <summary>Everything on a page that the product does not agree with, each with its line.</summary>
internal static class ManualFaults
{
    private const string Guides = "infra/docs/guides/";

    /// <summary>Pages written by hand for readers: what stands in blocks there has to be true.</summary>
    public static bool IsChecked(string path) => path is "README.md" or "CHANGELOG.md"
        || ((string[])["infra/", "silos/", "tests/Lepton.Benchmarks/", "src/Lepton.Optimising/"])
        .Any(folder => path.StartsWith(folder, StringComparison.Ordinal));

    public static IEnumerable<string> Of(ManualPage page, ApiRules api)
    {
        foreach (var (target, line) in page.Links)
        {
            if (LinkRules.Fault(page, target) is { } fault) yield return $"{page.Path}:{line}: {target} {fault}";
        }

        foreach (var (code, line) in page.Inline)
        {
            if (CommandRules.InlineFault(code) is { } fault) yield return $"{page.Path}:{line}: {code}: {fault}";
        }

        if (!IsChecked(page.Path)) yield break;
        IReadOnlyList<JsonElement> answers = [];
        foreach (var block in page.Blocks)
        {
            // GuideTests runs the sessions of the guides, and compares their output.
            if (block.Language == "console" && page.Path.StartsWith(Guides, StringComparison.Ordinal)) continue;
            foreach (var fault in Block(block, api, ref answers)) yield return $"{page.Path}:{block.Line}: {fault}";
        }
    }

    private static List<string> Block(ManualBlock block, ApiRules api, ref IReadOnlyList<JsonElement> answers)
    {
        string? fault = null;
        switch (block.Language)
        {
            case "sh": return Shell(block.Text, api, ref answers);
            case "yaml": fault = SpecRules.YamlFault(block.Text); break;
            case "python": fault = PythonRules.Fault(block.Text); break;
            case "csharp": fault = CodeRules.Fault(block.Text); break;
            case "ini": return [.. block.Text.Split('\n').Where(l => l.StartsWith("ExecStart=", StringComparison.Ordinal)).SelectMany(l => ShellText.Commands(l["ExecStart=".Length..])).Select(CommandRules.Fault).OfType<string>()];
            case "text": break;
            case "json":
                fault = SpecRules.JsonFault(block.Text);
                if (fault is null && !block.Text.Contains("apiVersion", StringComparison.Ordinal)) fault = api.UnknownField(JsonElement.Parse(block.Text), answers);
                break;
            default: fault =
                $"a block of '{block.Language}' is checked by nothing. "
                + "Use sh, yaml, json, csharp, python, ini, or text for what programs print."; break;
        }

        return fault is null ? [] : [fault];
    }

    private static List<string> Shell(string text, ApiRules api, ref IReadOnlyList<JsonElement> answers)
    {
        var faults = new List<string>();
        foreach (var command in ShellText.Commands(text))
        {
            var fault = CommandRules.Fault(command);
            if (command[0] == "curl") (fault, answers) = api.Judge(command);
            if (fault is not null) faults.Add($"{string.Join(' ', command)}: {fault}");
        }

        return faults;
    }
}
