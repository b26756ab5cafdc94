using System.Text.RegularExpressions;

namespace Lepton.EndToEnd.Tests.Manual.Guides;

/// <summary>Compares the output that a page shows with what a command has printed, word by word.</summary>
/// <remarks>The word <c>...</c> stands for output that the page leaves out.</remarks>
internal static partial class ShownOutput
{
    private const string Omission = "...";

    /// <summary>These values differ from run to run.</summary>
    private static readonly (string Name, Regex Value)[] s_masks =
    [
        ("id", new(@"\b([0-9A-Z]{26}\b|[0-9A-Z]{8}(?=/\d))")),
        ("hash", new(@"(?<!\.)\b([0-9a-f]{64}|[0-9a-f]{12})\b")),
        ("time", new(@"(\b[A-Z][a-z]{2} )?\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:[\d.]+)?(Z| UTC| ?\+\d\d:\d\d)")),
        ("duration", new(@"\b(\d+m(\d+s)?|\d+(\.\d+)? ?m?s|(?<=\bin )\d+[dh](\d+[hm])?)\b")),
        ("share", new(@"(?<=goodput: )[\d.]+%")),
    ];

    public static bool Matches(string shown, string printed)
    {
        var words = Words(shown);
        if (words.Length > 0 && words.All(word => word == Omission)) return false;
        var pattern = string.Concat(words.Select(word => word == Omission ? @"(\S+ )*" : $"{Regex.Escape(word)} "));
        return Regex.IsMatch(string.Concat(Words(printed).Select(word => $"{word} ")), $@"\A{pattern}\z");
    }

    /// <summary>What stays on a terminal that has received this text. Status lines are erased.</summary>
    public static string Screen(string received)
    {
        var lines = received.Split('\n').Select(line => Escape().Replace(line.Split("\r\e[K")[^1], "").TrimEnd());
        var screen = string.Join('\n', lines).TrimEnd();
        return screen == "" ? "" : $"{screen}\n";
    }

    private static string[] Words(string text) => s_masks
        .Aggregate(WaitingNote().Replace(text, ""), (masked, mask) => mask.Value.Replace(masked, $"<{mask.Name}>"))
        .Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>A command says that its task waits only if the start is slow.</summary>
    [GeneratedRegex(@"(?m)^((\S+ )?waits: .*(\n  More: lepton explain .*)?|.*; its log follows when it runs)\n")]
    private static partial Regex WaitingNote();

    [GeneratedRegex(@"\e\[[0-9;?]*[A-Za-z]|\e[=>]")]
    private static partial Regex Escape();
}
