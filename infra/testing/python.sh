# shellcheck shell=bash
# Installs the pinned Python tools into the user's cache: by micromamba, else by pip from the user's own index.

python_tools_list=infra/testing/python-tools.txt

# With micromamba the tools run on Python 3.10, the oldest that the SDK supports.
make_python_tools() {
  if command -v micromamba >/dev/null; then
    rm -rf "$1"
    micromamba create -y -q -p "$1" --override-channels -c conda-forge python=3.10 pip --file "$python_tools_list" &&
      return
  fi
  rm -rf "$1"
  python3 -m venv "$1" && "$1/bin/python" -m pip install -q --retries 1 -r "$python_tools_list"
}

# Prints the folder of the tools, or fails. The lock keeps two runs from installing at once.
python_tools() (
  [ -r "$python_tools_list" ] || exit 1
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/lepton-tests
  sum=$(sha256sum <"$python_tools_list") && mkdir -p "$cache" || exit 1
  folder=$cache/python-${sum:0:12}
  exec 9>"$folder.lock" && flock 9 || exit 1
  if [ ! -e "$folder/.installed" ]; then
    echo "Installing the Python tools into $folder." >&2
    if ! make_python_tools "$folder" >"$folder.log" 2>&1 </dev/null; then
      tail -n 3 "$folder.log" >&2
      echo "The Python tools need micromamba, or Python 3.10 or later with venv and an index for pip." >&2
      exit 1
    fi
    # Tests get uv on their PATH, and keep the machine's own Python there.
    mkdir "$folder/path" && ln -s ../bin/uv "$folder/path/uv" && : >"$folder/.installed" || exit 1
  fi
  echo "$folder"
)
