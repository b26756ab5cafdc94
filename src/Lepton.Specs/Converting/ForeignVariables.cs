using System.Text.RegularExpressions;

namespace Lepton.Specs;

/// <summary>
/// Gives a script the variables of its former system. They are set, not replaced in the text, so that the programs
/// which the script starts find them too.
/// </summary>
/// <param name="draft">The spec, whose environment gets the values that need no shell.</param>
/// <param name="ledger">Where each variable is reported.</param>
/// <param name="valueOf">A constant, <c>${index}</c> or a shell word; null if Lepton has nothing for the name.</param>
internal sealed class ForeignVariables(Draft draft, Ledger ledger, Func<string, string?> valueOf)
{
    public const string Index = "${index}";

    /// <summary>Prints the addresses of a gang's members, one in each line.</summary>
    public const string Addresses = "echo \"$LEPTON_GANG_ADDRESSES\" | tr , '\\n'";

    /// <summary>Sets the variables that a script names, and those that programs read without being told.</summary>
    /// <returns>The lines that the script must begin with.</returns>
    public List<string> Provide(ForeignScript script, Regex names, bool isShell, params string[] always)
    {
        var prelude = new List<string>();
        var used = script.Find(names).Select(match => (Name: match.Value, Line: script.LineOf(match)))
            .Concat(always.Select(name => (Name: name, Line: 0)));
        foreach (var uses in used.GroupBy(use => use.Name, StringComparer.Ordinal))
        {
            var value = valueOf(uses.Key);
            var needsShell = value is not (null or Index) && value.Contains('$', StringComparison.Ordinal);
            if (value is null || (needsShell && !isShell))
            {
                var instead = value is null ? "" : $" In a shell it would be {value}.";
                foreach (var (name, line) in uses)
                {
                    ledger.Note(line, isDropped: true, Words.Shown(name), $"Lepton does not set it.{instead}");
                }

                continue;
            }

            if (needsShell) prelude.Add($"export {uses.Key}={value}");
            else draft.SetIn("run.env", uses.Key, value);
            var where = needsShell ? "The first lines of the script set it." : $"run.env sets it to {value}.";
            if (uses.First().Line > 0) ledger.Note(uses.First().Line, isDropped: false, uses.Key, where);
        }

        return prelude;
    }
}
