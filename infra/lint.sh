#!/usr/bin/env bash
# Lints every file that infra/lint/older-files.txt does not list: ESLint, ShellCheck, ruff, mypy and 120 columns.
# Exits with 0 if all is clean, and with 1 if a linter finds a fault. It exits with 77 if a linter is missing and the
# rest is clean. It installs no system package.
#   bash infra/lint.sh [--node-only]
#   --node-only   leaves out ShellCheck, ruff and mypy
set -u
cd "$(dirname "$0")/.." || exit 1
export LC_ALL=C
tools=infra/lint
failed=0 skipped=0
source infra/testing/python.sh

fail() { printf '%s\n' "$*" >&2; failed=1; }
skip() { printf '[SKIP] %s\n' "$*" >&2; skipped=1; }
[[ $* =~ ^(--node-only)?$ ]] || { fail "Use: bash infra/lint.sh [--node-only]"; exit 2; }

# Prints the files of the repository, committed or not. A source archive has no Git to ask.
files() {
  if [ -e .git ] && git rev-parse --git-dir >/dev/null 2>&1; then
    git ls-files -z --cached --others --exclude-standard | tr '\0' '\n'
  else
    find . \( -name .git -o -name bin -o -name obj -o -name node_modules -o -name artifacts -o -name publish \) \
      -prune -o -type f -print | cut -c3-
  fi
}

# require PROGRAM REMEDY
require() { command -v "$1" >/dev/null || { skip "The linters need $1. $2"; return 1; }; }

# Installs the pinned ESLint unless it is there. The lock keeps two runs from installing at once.
install_eslint() (
  cd "$tools" && exec 9<package.json && flock 9 || exit 1
  cmp -s package-lock.json node_modules/.installed && exit 0
  npm ci --ignore-scripts --no-audit --no-fund --loglevel=error >&2 && cp package-lock.json node_modules/.installed
)

[ -r "$tools/older-files.txt" ] || { fail "$tools/older-files.txt is missing."; exit 1; }
csharp=() scripts=() shell=() python=()
while IFS= read -r file; do
  [ -f "$file" ] || continue
  case "${file##*/}" in
    *.cs) csharp+=("$file") ;;
    *.ts | *.tsx | *.mts | *.cts | *.js | *.jsx | *.mjs | *.cjs) scripts+=("$file") ;;
    *.sh | *.bash) shell+=("$file") ;;
    *.py | *.pyi) python+=("$file") ;;
    *.*) ;;
    *)
      IFS= read -r -n 200 first <"$file"
      if [[ $first =~ ^#!.*[/\ ](ba|da)?sh($|\ ) ]]; then shell+=("$file"); fi
      if [[ $first =~ ^#!.*python ]]; then python+=("$file"); fi
      ;;
  esac
done < <(files | sort -u | grep -vxFf "$tools/older-files.txt")

# ruff reads all Python, and mypy the source of the SDK, the script that draws the charts, and the GPU tier.
lint_python() {
  local folder file typed=()
  folder=$(python_tools) || { skip "ruff and mypy could not be installed."; return; }
  "$folder/bin/ruff" check -q --no-cache --config "$tools/ruff.toml" --output-format concise -- "$@" >&2 || failed=1
  for file in "$@"; do [[ ! $file =~ ^(src/|infra/charts.py|tests/gpu/) ]] || typed+=("$file"); done
  [ ${#typed[@]} != 0 ] || return
  flock "$folder/mypy.lock" "$folder/bin/mypy" --config-file "$tools/mypy.ini" --cache-dir "$folder/mypy-cache" \
    --no-error-summary -- "${typed[@]}" >&2 || failed=1
}

# A column is a character of UTF-8: one leading byte and the bytes that continue it.
for file in "${csharp[@]}" "${scripts[@]}" "${shell[@]}"; do
  while IFS=: read -r line _; do
    fail "$file:$line: The line is longer than 120 columns."
  done < <(grep -anP '^(?:[^\x80-\xBF][\x80-\xBF]*){121}' -- "$file")
done

[ $# = 0 ] || shell=() python=()
[ ${#python[@]} = 0 ] || lint_python "${python[@]}"

if [ ${#shell[@]} != 0 ] && require shellcheck "Run: sudo apt-get install shellcheck"; then
  LC_ALL=C.UTF-8 shellcheck --norc --external-sources --format=gcc -- "${shell[@]}" >&2 || failed=1
fi

if [ ${#scripts[@]} != 0 ] && require npm "Install Node 26 or newer."; then
  if install_eslint; then
    "$tools/node_modules/.bin/eslint" --config "$tools/eslint.config.mjs" --max-warnings 0 -- "${scripts[@]}" >&2 ||
      failed=1
  else
    fail "ESLint could not be installed. Install Node 26 or newer, and run: npm ci --prefix $tools"
  fi
fi

[ "$failed" = 0 ] || { echo "Lint failed." >&2; exit 1; }
[ "$skipped" = 0 ] || exit 77
echo "Lint passed: ${#csharp[@]} C#, ${#scripts[@]} TypeScript or JavaScript, ${#python[@]} Python," \
  "and ${#shell[@]} shell files."
