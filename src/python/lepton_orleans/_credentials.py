"""Recognises well-known credential files. A test holds the patterns equal to those of the other clients."""

# The launchers of `lepton dev` and `lepton notebook` embed this file, so it imports nothing of the SDK.
import os
import re

_SEARCHED_BYTES = 32 * 1024
_NAMES = re.compile(
    r"""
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
    re.VERBOSE | re.IGNORECASE,
)
_TEMPLATES = re.compile(
    r"""
    (^|[/._-])(example|sample|template|tmpl|tpl|dist|defaults|schema)(\.[^/]*)?$ | \.pub$
    """,
    re.VERBOSE | re.IGNORECASE,
)
_CONTENTS = re.compile(
    r"""
    \A\s*(-----BEGIN\ |Bag\ Attributes)[\s\S]*^-----BEGIN\ [A-Z0-9\ ]*PRIVATE\ KEY
    | \A\s*-----BEGIN\ [A-Z0-9\ ]*PRIVATE\ KEY | \APuTTY-User-Key-File | \A(\#.*\n)*AGE-SECRET-KEY-1
    | \A\s*\{[\s\S]*"(private_key"\s*:\s*"-----BEGIN|refresh_token"\s*:\s*"1//)
    | \A(\#.*\n|---\s)*(apiVersion:|kind:|clusters:)(?=[\s\S]*^users:)
      [\s\S]*^\ +(client-key-data|token):\ [\w+/=.:~-]{16}
    | \Ahf_[A-Za-z0-9]{30,}\s*\Z
    """,
    re.VERBOSE | re.MULTILINE,
)


def has_credential_name(path: str) -> bool:
    return bool(_NAMES.search(path)) and not _TEMPLATES.search(path)


def holds_credentials(name: str, path: str, size: int) -> bool:
    """The real place counts too: the folder may be ~/.aws, or a link may lead there. Keys have any name."""
    if has_credential_name(name) or has_credential_name(os.path.realpath(path).replace(os.sep, "/")):
        return True
    if not 0 < size <= _SEARCHED_BYTES:
        return False
    try:
        with open(path, "rb") as file:
            return bool(_CONTENTS.match(file.read(size).decode("utf-8-sig", "replace")))
    except OSError:
        return False
