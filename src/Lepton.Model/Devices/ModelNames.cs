namespace Lepton.Model;

/// <summary>From a driver's full name to the short one that jobs ask for: <c>NVIDIA H100 80GB HBM3</c> is an <c>H100</c>.</summary>
/// <remarks>A name may only grow at its end: what it began with before goes on meaning it (<c>ModelName</c>).</remarks>
internal static class ModelNames
{
    private const string BeforeProfile = " MIG ";
    private static readonly string[] s_makers = ["NVIDIA", "Tesla", "Quadro", "GeForce", "Graphics", "Device"];
    private static readonly string[] s_families = ["RTX", "GTX", "TITAN"];

    /// <summary>Words behind the number that make another card of it, in the order in which they are said.</summary>
    private static readonly string[] s_variants = ["Ti", "SUPER", "Ada"];

    /// <summary>The words of the maker fall away; a family name stays with what tells its cards apart: <c>RTX-4090</c>, <c>RTX-PRO-6000</c>, <c>RTX-6000-Ada</c>.</summary>
    public static string Short(string fullName)
    {
        var at = fullName.IndexOf(BeforeProfile, StringComparison.Ordinal);
        var words = (at < 0 ? fullName : fullName[..at]).Split([' ', '_'], StringSplitOptions.RemoveEmptyEntries).Where(w => !s_makers.Contains(w)).ToArray();
        if (words.Length == 0) return Safe(fullName);
        if (!s_families.Contains(words[0], StringComparer.OrdinalIgnoreCase) || words.Length == 1) return Safe(words[0].Split('-')[0]);
        var number = words.Length > 2 && words[1].Equals("PRO", StringComparison.OrdinalIgnoreCase) ? 3 : 2;
        var variants = s_variants.Where(v => words.Skip(number).Contains(v, StringComparer.OrdinalIgnoreCase));
        return Safe(string.Join('-', words.Take(number).Concat(variants)));
    }

    /// <summary>Profile of a MIG instance: <c>NVIDIA H100 80GB HBM3 MIG 3g.40gb</c> is a <c>3g.40gb</c>. Null: not in the name.</summary>
    public static string? MigProfile(string fullName)
    {
        var at = fullName.IndexOf(BeforeProfile, StringComparison.Ordinal);
        return at < 0 ? null : fullName[(at + BeforeProfile.Length)..].Trim();
    }

    private static string Safe(string text)
    {
        var safe = string.Concat(text.Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'));
        return safe.Length > 0 && char.IsAsciiLetter(safe[0]) ? safe : $"GPU-{safe}";
    }
}
