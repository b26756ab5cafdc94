using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;

namespace Lepton.House.Tests;

/// <summary>Messages, dashboard and manual use the terms that users search for, and give advice plainly.</summary>
[IntegrationTier]
public sealed partial class WordingTests
{
    private static readonly (Regex StandIn, string Instead)[] s_terms =
    [
        Term(@"[Mm]aybe", "an imperative sentence, \"may have\" or \"Did you mean\""),
        Term(@"[Ff]igures?", "metric, or measurement"),
        Term(@"[Pp]ut(s|ting)? off", "preempted"),
        Term(@"[Ff]oret(old|ells?|elling)", "estimated"),
        Term(@"Worth", "Cost"),
        Term(@"[Bb]y (its|their) word", "reports"),
        Term(@"[Pp]ass(ed|es) over", "ignored"),
        Term(@"[Pp]ieces? of work", "task"),
        Term(@"[Oo]rderly stop", "graceful shutdown"),
        Term(@"(?:[Hh]as|had|found|there is) (?:no )?room", "capacity, or space"),
        Term(@"[Pp]apers", "credentials, or certificate"),
    ];

    [Fact]
    public void Messages_use_the_usual_terms() =>
        AssertNone(Files(["src", "grains", "silos"], ".cs"), Literals);

    [Fact]
    public void The_dashboard_uses_the_usual_terms() =>
        AssertNone(Files(["src/Lepton.Dashboard/web/src"], ".ts", ".tsx"), ShownText);

    [Fact]
    public void The_manual_and_the_alerts_use_the_usual_terms() =>
        AssertNone(
            Files(["README.md", "infra/docs", "infra/examples", "infra/observability"], ".md", ".yaml", ".json")
                .Concat(Files(["infra/skills", "tests/Lepton.Benchmarks", "src/Lepton.Optimising"], ".md")),
            text => text.Split('\n'));

    [Theory]
    [InlineData("""var a = "Maybe add it.";""", 1)]
    [InlineData("""var a = $"{(b ? "it was put off" : "")} for {c}, by its word";""", 2)]
    [InlineData("""var foretold = $"{figures} metrics"; // Maybe""", 0)]
    public void Finds_stand_ins_in_literals_only(string code, int found) =>
        Assert.Equal(found, Literals(code).SelectMany(Faults).Count());

    [Theory]
    [InlineData("<th>Worth</th>", 1)]
    [InlineData("<p>{count(n)} pieces of work</p>", 1)]
    [InlineData("const a = `${figure(n)} was foretold`;", 1)]
    [InlineData("""<Panel title="All figures" />""", 1)]
    [InlineData("""<figure className="wide figure">{figure(n)}</figure> // Maybe "a figure" """, 0)]
    public void Finds_stand_ins_in_shown_text_only(string code, int found) =>
        Assert.Equal(found, ShownText(code).SelectMany(Faults).Count());

    /// <summary>A word before a parenthesis is the name of a function.</summary>
    private static (Regex, string) Term(string pattern, string instead) =>
        (new Regex($@"\b{pattern}\b(?!\()"), instead);

    private static void AssertNone(IEnumerable<string> files, Func<string, IEnumerable<string>> textsOf)
    {
        Assert.NotEmpty(files);
        var faults = files
            .SelectMany(file => textsOf(File.ReadAllText(file)).SelectMany(Faults).Select(fault => $"{file}: {fault}"))
            .ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    private static IEnumerable<string> Faults(string text) =>
        from term in s_terms
        let match = term.StandIn.Match(text)
        where match.Success
        select $"Replace '{match.Value}' with {term.Instead}: {text.Trim()}";

    private static List<string> Files(string[] places, params string[] endings) =>
    [
        .. House.Sources(endings).Where(file => places.Any(
            place => file.StartsWith(Path.Combine(House.Root, place), StringComparison.Ordinal))),
    ];

    private static IEnumerable<string> Literals(string code) =>
        from token in CSharpSyntaxTree.ParseText(code).GetRoot().DescendantTokens()
        where (SyntaxKind)token.RawKind is SyntaxKind.StringLiteralToken or SyntaxKind.Utf8StringLiteralToken
            or SyntaxKind.InterpolatedStringTextToken or SyntaxKind.SingleLineRawStringLiteralToken
            or SyntaxKind.MultiLineRawStringLiteralToken
        where IsText(token.ValueText)
        select token.ValueText;

    /// <summary>Strings and the text between tags.</summary>
    private static IEnumerable<string> ShownText(string code) =>
        StringOrTagText().Matches(NeverShown().Replace(code, ""))
            .Select(match => match.Groups["text"].Value)
            .Where(IsText);

    /// <summary>One lower-case word is a key or a name, not text.</summary>
    private static bool IsText(string text) => text.Any(letter => letter == ' ' || char.IsUpper(letter));

    [GeneratedRegex("""/\*[\s\S]*?\*/|(?<!:)//.*|className="[^"]*"|\$\{[^{}]*\}""")]
    private static partial Regex NeverShown();

    [GeneratedRegex("""
        "(?<text>[^"\n]*)"|`(?<text>[^`]*)`|(?<=[^=]>|\})(?<text>[^<>{}="`]+)(?=<|\{)
        """)]
    private static partial Regex StringOrTagText();
}
