#!/bin/sh
# Functions that make uv install from where pip would. The agent puts this text before that of build.sh.
# uv reads neither pip's variables nor pip.conf, and would take a private package's name to the public index.

# is_on VALUE: whether pip takes the value for true.
is_on() { printf '%s\n' "$1" | grep -qiE '^(1|y|yes|t|true|on)$'; }

# default NAME VALUE: exports the variable unless it is set, or the value is empty.
default() { [ -z "$2" ] || [ -n "$(printenv "$1")" ] || export "$1=$2"; }

# pip_files: prints pip's configuration files in the order in which pip reads them.
pip_files() (
  [ "${PIP_CONFIG_FILE:-}" != /dev/null ] || exit 0
  IFS=:
  for folder in ${XDG_CONFIG_DIRS:-/etc/xdg}; do set -- "$@" "$folder/pip/pip.conf"; done
  set -- "$@" /etc/pip.conf
  [ -e "${PIP_CONFIG_FILE:-}" ] ||
    set -- "$@" "${HOME:-}/.pip/pip.conf" "${XDG_CONFIG_HOME:-${HOME:-}/.config}/pip/pip.conf"
  grep -hs '' "$@" "${PIP_CONFIG_FILE:-}" | tr -d '\r' | tr '\t' ' '
)

# pip_conf KEY: prints the value of a key. [install] overrides [global], and a later file an earlier one.
# A line that is indented further than its key continues the value. Keys ignore case, and _ stands for -.
pip_conf() {
  pip_files | (
    section='' key='' indent='' global='' install=''
    while IFS= read -r line; do
      spaces=${line%%[! ]*}
      text=${line#"$spaces"}
      text=${text%"${text##*[! ]}"}
      case $text in '' | '#'* | ';'*) continue ;; esac
      if [ -n "$key" ] && [ ${#spaces} -gt ${#indent} ]; then
        value="${value:+$value }$text"
      elif [ "${text#[[]}" != "$text" ]; then
        section=${text%%]*}] key=''
      else
        key=$(printf %s "${text%%[=:]*}" | tr -d ' ' | tr '[:upper:]_' '[:lower:]-') indent=$spaces value=${text#*[=:]}
        value=${value#"${value%%[! ]*}"}
      fi
      case $section${key#--} in "[global]$1") global=$value ;; "[install]$1") install=$value ;; esac
    done
    printf '%s\n' "${install:-$global}"
  )
}

# uv_names_index: whether uv's own files replace the default index.
uv_names_index() (
  set -- pyproject.toml uv.toml "${XDG_CONFIG_HOME:-${HOME:-}/.config}/uv/uv.toml" /etc/uv/uv.toml "${UV_CONFIG_FILE:-}"
  for each in "$@"; do
    ! grep -qsE '^ *(pip\.)?index-url *=' "$each" || exit 0
    grep -qsE '^ *(index *=|\[\[(tool\.uv\.)?index\]\])' "$each" || continue
    ! grep -qE '(^|[{,]) *default *= *true' "$each" || exit 0
  done
  exit 1
)

# names_index FILE: whether requirements, or those that they include, name their index. For pip, that one wins.
names_index() (
  [ -f "$1" ] && [ "${2:-0}" -lt 8 ] || exit 1
  ! grep -qE '^ *(-i|--index-url)' "$1" || exit 0
  included=$(sed -nE 's/^ *(-r|--requirement)[ =]*([^[:space:]]+).*/\2/p' "$1")
  for each in $included; do ! names_index "${1%/*}/$each" $((${2:-0} + 1)) || exit 0; done
  exit 1
)

# use_pip_settings FILE: gives pip's settings to uv. Variables of uv win.
use_pip_settings() {
  index=${PIP_INDEX_URL:-$(uv_names_index || pip_conf index-url)}
  [ -n "${UV_DEFAULT_INDEX:-}" ] || names_index "$1" || default UV_INDEX_URL "$index"
  default UV_EXTRA_INDEX_URL "${PIP_EXTRA_INDEX_URL:-$(names_index "$1" || pip_conf extra-index-url)}"
  links=${PIP_FIND_LINKS:-$(pip_conf find-links)}
  default UV_FIND_LINKS "$(printf %s "$links" | tr -s '[:space:]' , | sed 's/^,//; s/,$//')"
  default UV_INSECURE_HOST "${PIP_TRUSTED_HOST:-$(pip_conf trusted-host)}"
  default SSL_CERT_FILE "${PIP_CERT:-$(pip_conf cert)}"
  default SSL_CLIENT_CERT "${PIP_CLIENT_CERT:-$(pip_conf client-cert)}"
  # These count only if the task sets them. An image's constraints pin packages that a new environment lacks.
  for name in ${LEPTON_SETUP_TASK_VARIABLES:-}; do
    case $name in
      PIP_CONSTRAINT) default UV_CONSTRAINT "${PIP_CONSTRAINT:-}" ;;
      PIP_PRE) ! is_on "${PIP_PRE:-}" || default UV_PRERELEASE allow ;;
      PIP_REQUIRE_HASHES) ! is_on "${PIP_REQUIRE_HASHES:-}" || default UV_REQUIRE_HASHES 1 ;;
      PIP_*INDEX_URL | PIP_NO_INDEX | PIP_FIND_LINKS | PIP_TRUSTED_HOST | PIP_*CERT | PIP_CONFIG_FILE) ;;
      PIP_*) echo "warning: uv builds this environment, and does not read $name." >&2 ;;
    esac
  done
}

# pip_install OPTION...: runs `uv pip install`. Where uv advises an option, the last line names its variable.
pip_install() {
  ! is_on "${PIP_NO_INDEX:-$(pip_conf no-index)}" || set -- --no-index "$@"
  { uv pip install "$@" 2>&1 || echo "lepton-exit $?"; } | (
    code=0 advice=
    while IFS= read -r line; do
      case $line in
        *"lepton-exit "*) code=${line##* }; continue ;;
        *--index-strategy*) advice=yes ;;
      esac
      printf '%s\n' "$line"
    done
    [ "$code" = 0 ] || [ -z "$advice" ] ||
      echo "uv uses only the first index that has a package. If you trust all, set UV_INDEX_STRATEGY=unsafe-best-match."
    exit "$code"
  ) >&2
}
