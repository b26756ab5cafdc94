using System.Text;
using System.Text.RegularExpressions;

namespace Lepton.Folders.Ignoring;

/// <summary>Recognises well-known credential files, which no client uploads unless a rule includes them.</summary>
/// <remarks>The Python SDK has the same patterns in <c>_credentials.py</c>, and a test holds them equal.</remarks>
internal static partial class CredentialFiles
{
    private const int SearchedBytes = 32 * 1024, NamesShown = 20;

    private const RegexOptions Spaced = RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture;
    private const RegexOptions AnyCase = Spaced | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Judges a file by its path, which has slashes.</summary>
    public static bool HasName(string path) => Names().IsMatch(path) && !Templates().IsMatch(path);

    /// <summary>Keys have any name, so a small file is judged by what it holds.</summary>
    public static bool HasContent(long sizeBytes, Func<Stream> open)
    {
        // Sockets and named pipes have no length, and must not be opened.
        if (sizeBytes is 0 or > SearchedBytes) return false;
        try
        {
            using var file = open();
            var bytes = new byte[sizeBytes];
            var length = file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false);
            return Contents().IsMatch(Encoding.UTF8.GetString(bytes, 0, length).TrimStart('\uFEFF'));
        }
        catch (Exception unread) when (unread is IOException or UnauthorizedAccessException)
        {
            return false;       // whoever uploads the file meets the same failure, and reports it
        }
    }

    /// <summary>A rule must match the file itself, or the hidden folder that holds it, as <c>!.ssh/</c> does.</summary>
    /// <param name="path">The steps to the file.</param>
    /// <param name="leavesOut">What the user's rules say of a file or a folder; null: nothing.</param>
    public static bool IsIncluded(string[] path, Func<string[], bool, bool?> leavesOut) =>
        (leavesOut(path, false) ?? (path is [.., ['.', ..], _] ? leavesOut(path[..^1], true) : null)) == false;

    public static string Note(IReadOnlyCollection<string> names) =>
        $"credentials are not uploaded: {string.Join(", ", names.Take(NamesShown))}"
        + $"{(names.Count > NamesShown ? $" and {names.Count - NamesShown} more" : "")}. "
        + "Use a secret, or name the file after a '!' in .leptonignore";

    [GeneratedRegex(
        """
        (^|/)(
          \.env([._-][^/]*)? | [^/]+\.env | \.envrc | \.secrets | secrets\.json | \.streamlit/secrets\.toml
        | id_(rsa|dsa|ecdsa|ed25519)(_sk)? | [^/]+\.(p12|pfx|ppk|keytab) | \.ssh/.+ | \.gnupg/.+
        | [._]netrc | \.git-credentials | \.config/git/credentials | \.config/gh/hosts\.yml
        | \.pypirc | \.npmrc | \.cargo/credentials(\.toml)? | \.gem/credentials | \.pgpass | \.my\.cnf
        | \.aws/(credentials|(sso|cli)/cache/.+) | \.s3cfg | \.boto | \.passwd-s3fs | \.?rclone\.conf
        | \.config/gcloud/.+ | application_default_credentials\.json | client_secret[^/]*\.json | \.?credentials\.json
        | \.azure/(accesstokens\.json|msal_[^/]+|service_principal_entries\.[^/]+)
        | \.?huggingface/(token|stored_tokens) | kaggle\.json | \.databrickscfg | \.modal\.toml | \.vault-token
        | \.kube/config | ([^/]+\.)?kubeconfig(\.ya?ml)? | \.docker/config\.json | \.dockercfg | containers/auth\.json
        | \.terraformrc | credentials\.tfrc\.json | \.config/lepton/config[^/]*
        )$
        """,
        AnyCase)]
    private static partial Regex Names();

    [GeneratedRegex(
        """
        (^|[/._-])(example|sample|template|tmpl|tpl|dist|defaults|schema)(\.[^/]*)?$ | \.pub$
        """,
        AnyCase)]
    private static partial Regex Templates();

    [GeneratedRegex(
        """
        \A\s*(-----BEGIN\ |Bag\ Attributes)[\s\S]*^-----BEGIN\ [A-Z0-9\ ]*PRIVATE\ KEY
        | \A\s*-----BEGIN\ [A-Z0-9\ ]*PRIVATE\ KEY | \APuTTY-User-Key-File | \A(\#.*\n)*AGE-SECRET-KEY-1
        | \A\s*\{[\s\S]*"(private_key"\s*:\s*"-----BEGIN|refresh_token"\s*:\s*"1//)
        | \A(\#.*\n|---\s)*(apiVersion:|kind:|clusters:)(?=[\s\S]*^users:)
          [\s\S]*^\ +(client-key-data|token):\ [\w+/=.:~-]{16}
        | \Ahf_[A-Za-z0-9]{30,}\s*\Z
        """,
        Spaced | RegexOptions.Multiline)]
    private static partial Regex Contents();
}
