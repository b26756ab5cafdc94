#!/bin/sh
# Fills LEPTON_ENV_DIR. enter.sh runs this text by `sh -e`, under the environment's lock and its time limit.

need() {
  command -v "$1" >/dev/null || { echo "$1 is not on the PATH of this task. Install it there: $2" >&2; exit 1; }
}

files=$LEPTON_ENV_HOME/files
rm -rf "$LEPTON_ENV_DIR" "$files"
# The build works on a copy, so that it leaves the task's own files as they came.
if [ -n "${LEPTON_FILES_DIR:-}" ]; then cp -a "$LEPTON_FILES_DIR/." "$files"; else mkdir "$files"; fi
cd "$files" || exit
file=$files/${LEPTON_SETUP_FILE:-}
python=${LEPTON_SETUP_PYTHON:-}
export UV_NO_WRAP=1 UV_NO_PROGRESS=1
# Python cannot cache its bytecode in a read-only environment, and each task would compile what it imports.
export UV_COMPILE_BYTECODE="${UV_COMPILE_BYTECODE:-1}"
if [ -n "${LEPTON_SETUP_COPIES:-}" ]; then
  export UV_LINK_MODE="${UV_LINK_MODE:-copy}" MAMBA_ALWAYS_COPY="${MAMBA_ALWAYS_COPY:-true}"
fi
if [ -n "${LEPTON_SETUP_OWN_CACHES:-}" ]; then
  export UV_CACHE_DIR="${UV_CACHE_DIR:-$LEPTON_CACHE_DIR/uv}" PIP_CACHE_DIR="${PIP_CACHE_DIR:-$LEPTON_CACHE_DIR/pip}"
  export MAMBA_ROOT_PREFIX="${MAMBA_ROOT_PREFIX:-$LEPTON_CACHE_DIR/mamba}"
  export UV_PYTHON_INSTALL_DIR="${UV_PYTHON_INSTALL_DIR:-$LEPTON_ENV_HOME/python}"
fi
# Conda chooses CPU builds where it finds no driver, and a build has no GPU.
[ -z "${LEPTON_SETUP_CUDA:-}" ] || export CONDA_OVERRIDE_CUDA="${CONDA_OVERRIDE_CUDA-$LEPTON_SETUP_CUDA}"

case $LEPTON_SETUP_KIND in
  UvLock)
    need uv "conda install uv, or pipx install uv."
    use_pip_settings "$file"
    for extra in ${LEPTON_SETUP_EXTRAS:-}; do set -- "$@" --extra "$extra"; done
    UV_PROJECT_ENVIRONMENT=$LEPTON_ENV_DIR uv sync --frozen --no-install-project --no-editable \
      --directory "${file%/*}" ${python:+--python "$python"} "$@"
    ;;
  Requirements)
    need uv "conda install uv, or pipx install uv."
    uv venv --no-project ${python:+--python "$python"} "$LEPTON_ENV_DIR"
    use_pip_settings "$file"
    pip_install --python "$LEPTON_ENV_DIR/bin/python" -r "$file"
    ;;
  Conda)
    need micromamba "it is one file, in the conda-forge package micromamba."
    cd "${file%/*}" || exit
    micromamba create --yes --prefix "$LEPTON_ENV_DIR" --file "$file" ${python:+"python=$python"}
    ;;
  *)
    need bash "apt-get install bash."
    if [ -n "$python" ]; then
      need uv "conda install uv, or pipx install uv."
      uv venv --no-project --python "$python" "$LEPTON_ENV_DIR"
      [ -z "${LEPTON_SETUP_PIP:-}" ] || "$LEPTON_ENV_DIR/bin/python" -m ensurepip --default-pip >/dev/null 2>&1 ||
        uv pip install --python "$LEPTON_ENV_DIR/bin/python" pip
    elif [ -n "${LEPTON_SETUP_PIP:-}" ]; then
      need python3 "apt-get install python3-venv."
      # An image's own packages stay visible, as they would be to its pip.
      python3 -m venv --system-site-packages "$LEPTON_ENV_DIR" || {
        echo "python3 cannot make a virtual environment. Install python3-venv, or name setup.python." >&2
        exit 1
      }
    fi
    mkdir -p "$LEPTON_ENV_DIR/bin"
    export PATH="$LEPTON_ENV_DIR/bin:$PATH"
    [ ! -e "$LEPTON_ENV_DIR/pyvenv.cfg" ] || export VIRTUAL_ENV="$LEPTON_ENV_DIR"
    if [ -n "${LEPTON_SETUP_FILE:-}" ]; then
      start=$(head -c 2 "$file")
      set -- "$file"
    else
      start=$LEPTON_SETUP_SCRIPT
      set -- -c "$LEPTON_SETUP_SCRIPT"
    fi
    case $start in '#!'*) ;; *) [ -z "${LEPTON_SETUP_PIPEFAIL:-}" ] || set -- -o pipefail "$@" ;; esac
    bash -e "$@"
    ;;
esac

if [ -d "$LEPTON_ENV_HOME/python" ]; then
  "$LEPTON_ENV_DIR/bin/python" -m compileall -qq "$LEPTON_ENV_HOME/python" >/dev/null 2>&1 || :
fi

# Only an editable install needs the copy later.
cd /
grep -qsF "$files" "$LEPTON_ENV_DIR"/lib/*/site-packages/*.pth "$LEPTON_ENV_DIR"/lib/*/site-packages/__editable__* ||
  rm -rf "$files"
