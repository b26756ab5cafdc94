using System.Text.RegularExpressions;

namespace Lepton.Specs.Tests;

/// <summary>The pages about job specs are true: their examples are accepted, and they list every field.</summary>
public sealed partial class DocumentationTests
{
    private static readonly string Page = string.Concat(
        typeof(DocumentationTests).Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith("job-", StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(ReadPage));

    [Fact]
    public void Every_yaml_and_json_example_is_accepted()
    {
        var blocks = Blocks("yaml").Concat(Blocks("json")).ToList();
        Assert.True(blocks.Count >= 6);
        foreach (var block in blocks) Texts.Accepted(block, Texts.InFolder);
    }

    [Fact]
    public void Every_supported_field_is_on_the_page()
    {
        foreach (var place in Enum.GetValues<SpecPlace>())
        {
            foreach (var path in Capabilities.Server.PathsAt(place))
            {
                // A block of a role has the fields of the same block of a task.
                string[] names = path.Split('.', 4) is ["gang", "roles", var block, var field]
                    ? [$"gang.roles.{block}", $"{block}.{field}"]
                    : [path];
                Assert.All(names, name => Assert.Contains($"`{name}`", Page, StringComparison.Ordinal));
            }
        }
    }

    [Fact]
    public void Every_error_on_the_page_is_a_real_one()
    {
        var text = "apiVersion: lepton.dev/v1\nkind: Task\nname: a\ntimeLimit: 90\nrun:\n  command: [a]\n"
            + "resources:\n  cpus: 1\n  acceleraters: H100:8\n\n\nestimate: {gpuUtil: 1}\n";
        Assert.Equal(TextWith("acceleraters").Trim().Split('\n').Order(), Texts.Refused(text).Order());
    }

    [Fact]
    public void Every_change_on_the_page_can_be_made()
    {
        var job = Blocks("yaml").Single(b => b.Contains("duration-model", StringComparison.Ordinal));
        var changes = TextWith("--set ").Trim().Split('\n').Select(l => l["--set ".Length..].Trim('\''));
        var result = SpecReader.Read(job, SpecFormat.Yaml, new SpecContext { Overrides = [.. changes.Where(c => !c.Contains("regions", StringComparison.Ordinal))] });
        Assert.Empty(result.Errors);
        Assert.Equal("nlp", result.Spec!.Labels["example.com/team"]);
    }

    /// <summary>Texts and whole specs. Pieces of specs are read by the tests of the manual.</summary>
    internal static IReadOnlyList<string> Blocks(string language) =>
        [.. BlockRegex().Matches(Page).Where(m => m.Groups[1].Value == language).Select(m => m.Groups[2].Value).Where(b => language == "text" || b.Contains("apiVersion", StringComparison.Ordinal))];

    private static string TextWith(string part) =>
        Blocks("text").Single(block => block.Contains(part, StringComparison.Ordinal));

    private static string ReadPage(string name)
    {
        using var stream = typeof(DocumentationTests).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    [GeneratedRegex("^```([a-z]+)\n(.*?)^```$", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex BlockRegex();
}
