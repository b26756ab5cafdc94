using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>SkyPilot fills the values of <c>envs</c> into <c>file_mounts</c> and <c>service</c>.</summary>
internal static partial class SkyPilotEnvs
{
    /// <summary>Null: the text names a variable that has no value in the file, or grows too long.</summary>
    public static string? Filled(string? text, Source task)
    {
        if (text is null) return null;
        var (isWhole, length) = (true, (long)text.Length);
        var filled = Reference().Replace(text, found =>
        {
            var value = task["envs"]?[found.Groups["name"].Value]?.Text;
            length += value?.Length ?? 0;
            isWhole &= value is not null && length <= SpecLimits.ValueChars;
            return isWhole ? value! : "";
        });
        return isWhole ? filled : null;
    }

    /// <summary>The text for double quotes of a shell, which stops at a variable without a value.</summary>
    public static string Required(string text) => Reference().Replace(text, "$${${name}:?}");

    [GeneratedRegex(@"\$(?:(?<name>[A-Za-z_]\w*)|\{(?<name>[A-Za-z_]\w*)\})")]
    private static partial Regex Reference();
}
