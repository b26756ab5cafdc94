using System.Text.RegularExpressions;

namespace Lepton.Cli.Running;

/// <summary>Tells tokens and passwords from ordinary variables, by name and by value.</summary>
internal static partial class Tokens
{
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | Spaced;
    private const RegexOptions Spaced = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;

    public static bool IsToken(string name, string value) =>
        TokenValue().IsMatch(value)
        || (!AboutName().IsMatch(name) && !SwitchOrFile().IsMatch(value)
            && (PasswordName().IsMatch(name)
                || (TokenName().IsMatch(name) && !Setting().IsMatch(value))
                || (KeyName().IsMatch(name) && KeyValue().IsMatch(value))));

    /// <summary>Known prefixes, private keys, a password inside a URL or a text, and long random words.</summary>
    [GeneratedRegex(
        """
        (?<![\w/.-]) (hf_[A-Za-z0-9]{20} | lep_\w{20} | gh[opsur]_\w{20} | github_pat_ | glpat- | xox[a-z]-
            | sk-(ant-|proj-|[A-Za-z0-9]{20}) | pypi-AgE | (AKIA|ASIA)[A-Z0-9]{16} | AIza[\w-]{30} | ya29\.
            | eyJ[\w-]{8,}\.eyJ | AGE-SECRET-KEY- | Bearer\ \S{8})
        | PRIVATE\ KEY(\ BLOCK)?-----
        | ://([^/\s:@]*:[^/\s]+ | [\w-]{20,})@
        | hooks\.slack\.com/ | /api/webhooks/
        | (?i: (password|secret|(account|access|api)[_-]?key)"?\s*[=:]\s*[^\s;&] | [?&;](token|sig|signature|pwd)=\w)
        | \A (?=.*[a-z]) (?=.*[A-Z]) (?=.*[0-9]) [A-Za-z0-9+]{24,} =* \z
        """,
        Spaced)]
    private static partial Regex TokenValue();

    [GeneratedRegex("(PASSWORD|PASSWD|PASSPHRASE|SECRET)S? [0-9]* (_|$) | (^|_)PASS$ | _PWD?$", AnyCase)]
    private static partial Regex PasswordName();

    [GeneratedRegex(
        """
        (TOKEN | CREDENTIALS? | (API|ACCESS|PRIVATE|AUTH|ACCOUNT|LICENSE|MASTER|SIGNING|ENCRYPTION)_?KEYS?) [0-9]* (_|$)
        | (^|_) (AUTH|AUTHORIZATION|PAT|JWT|BEARER|COOKIE|CREDS|SAS|WEBHOOK(_URL)?) $
        """,
        AnyCase)]
    private static partial Regex TokenName();

    /// <summary>Many such names are keys of objects or columns, so the value decides.</summary>
    [GeneratedRegex("(KEYS?|TOKENS) [0-9]* (_|$)", AnyCase)]
    private static partial Regex KeyName();

    [GeneratedRegex(@"\A (?=.*[0-9]) [\w+=,-]{16,} \z | \A [\w+/]{20,} =+ \z", Spaced)]
    private static partial Regex KeyValue();

    /// <summary>A variable that says something about a token, or holds a token of a language model.</summary>
    [GeneratedRegex(
        "_(FILE|PATH|DIR|NAME|TYPE|ENDPOINT|MODE|METHOD|COLUMN)$ | TOKEN_UR[LI]$ | (^|_)(BOS|EOS|PAD|UNK|STOP)_TOKEN",
        AnyCase)]
    private static partial Regex AboutName();

    [GeneratedRegex(@"\A (|0|1|true|false|yes|no|on|off|none | [~.]*/[\w./-]*\.[a-z]{2,5}) \z", AnyCase)]
    private static partial Regex SwitchOrFile();

    [GeneratedRegex(@"\A (.{0,5} | [0-9.,]{1,9} | <.*> | \[\w+\]) \z", Spaced)]
    private static partial Regex Setting();
}
